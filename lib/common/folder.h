/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Folders that hold plain files. No link in them is followed, nor one in their
 * place. Both functions return 0 or an errno. */
#ifndef VOUCH_COMMON_FOLDER_H
#define VOUCH_COMMON_FOLDER_H

/* Removes the files in it, and then the folder itself unless it has folders.
 * One that is not there is success. */
int vouch__folder_remove(const char *path);
/* Makes its files and their names durable. */
int vouch__folder_sync(const char *path);

#endif
