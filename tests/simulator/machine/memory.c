/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The heap, and a checkpoint of all memory.
 *
 * Page faults would take a third of the time of a forked schedule. So the child
 * shares its parent's memory, and the parent then restores the variables, the
 * heap and the stacks. That needs an allocator whose blocks can be listed.
 */
#include <link.h>
#include <sys/auxv.h>
#include <sched.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/sysinfo.h>
#include <sys/wait.h>

#include "machine/internal.h"

enum {
	ARENA_SIZE = 1 << 30,
	STACK_SIZE = 8 << 20,
	STEP = 16,
	SMALL_MAX = 1024,
	SPARSE_FROM = 8192,
	PAGE = 4096,
	HUGE_FROM = 24 * PAGE,
	CLASSES = 200,
	IN_USE = 0x5eed,
};

struct block {
	_Alignas(max_align_t) struct block *next_free;
	uint32_t room;
	uint16_t class, state;
};

/* The second arena has the large blocks, most of which are free. Each class of
 * huge blocks has its own arena, so that a structure returns to the same pages
 * in each schedule. */
static struct arena {
	char *start, *end;
} arenas[2 * CLASSES];
static char *heap;
#define HEAP_SIZE (VOUCH_COUNT(arenas) * ARENA_SIZE)
static struct block *free_blocks[2 * CLASSES];

void *memory_reserve(size_t size)
{
	void *memory = mmap(NULL, size, PROT_READ | PROT_WRITE,
			    MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);

	if (memory == MAP_FAILED)
		abort();
	return memory;
}

/* Rounds the size up. Above SMALL_MAX, each power of two has four classes. */
static size_t class_choose(size_t *size)
{
	size_t shift;

	if (*size <= SMALL_MAX) {
		*size = (*size + STEP - 1) / STEP * STEP;
		return *size / STEP;
	}
	shift = (size_t)(61 - __builtin_clzll(*size));
	*size = ((*size >> shift) + 1) << shift;
	return SMALL_MAX / STEP + 4 * shift + (*size >> shift);
}

static struct block *block_create(size_t room, size_t class)
{
	const size_t index = room >= HUGE_FROM ? class : room >= SPARSE_FROM;
	struct arena *arena = &arenas[index];
	struct block *block;

	if (!heap) {
		heap = memory_reserve(HEAP_SIZE);
		/* A huge page would make all of its parts resident. */
		(void)madvise(heap, HEAP_SIZE, MADV_NOHUGEPAGE);
	}
	if (!arena->start)
		arena->start = arena->end = heap + index * ARENA_SIZE;
	block = (struct block *)arena->end;
	arena->end += sizeof(*block) + room;
	if (arena->end - arena->start > ARENA_SIZE)
		sim_fail("memory", "the heap is full");
	*block = (struct block){ .room = (uint32_t)room,
				 .class = (uint16_t) class };
	return block;
}

/* `classes` is the first of the free lists to use. */
static inline void *allocate(size_t size, size_t classes)
{
	struct block *block;
	size_t class;

	if (size >= ARENA_SIZE)
		sim_fail("memory", "%zu bytes were requested", size);
	class = classes + class_choose(&size);
	block = free_blocks[class] ? free_blocks[class]
				   : block_create(size, class);
	free_blocks[class] = block->next_free;
	block->state = IN_USE;
	return block + 1;
}

static struct block *block_of(void *memory)
{
	struct block *block =
		(struct block *)((uintptr_t)memory - sizeof(*block));

	if (block->state != IN_USE)
		abort();
	return block;
}

/* These four replace the allocator for the libraries too. They never fail. */

void *malloc(size_t size)
{
	return allocate(size, 0);
}

void *calloc(size_t count, size_t size)
{
	if (__builtin_mul_overflow(count, size, &size))
		abort();
	return memset(allocate(size, 0), 0, size);
}

void free(void *memory)
{
	struct block *block = memory ? block_of(memory) : NULL;

	if (!block)
		return;
	block->state = 0;
	block->next_free = free_blocks[block->class];
	free_blocks[block->class] = block;
}

void *realloc(void *memory, size_t size)
{
	void *larger;

	if (!memory)
		return allocate(size, 0);
	if (size <= block_of(memory)->room)
		return memory;
	larger = memcpy(allocate(size, 0), memory, block_of(memory)->room);
	free(memory);
	return larger;
}

/* vouch clears large structures, and uses only a few of their pages. A page
 * that is not resident has only zeros, unless the machine can swap. */
static void *sparse_clear(char *memory, size_t size)
{
	static const char zeros[PAGE];
	static struct sysinfo machine;
	char *page = memory - (uintptr_t)memory % PAGE, *end = memory + size;
	unsigned char is_resident[2048];
	int is_known;

	if (machine.totalram == 0)
		(void)sysinfo(&machine);
	is_known = machine.totalswap == 0 && getpagesize() == PAGE &&
		   size < (sizeof(is_resident) - 1) * PAGE &&
		   mincore(page, (size_t)(end - page), is_resident) == 0;
	for (size_t i = 0; page < end; i++, page += PAGE) {
		char *from = i == 0 ? memory : page;
		const size_t length =
			(size_t)((page + PAGE < end ? page + PAGE : end) -
				 from);

		if ((!is_known || is_resident[i] & 1) &&
		    memcmp(from, zeros, length) != 0)
			memset(from, 0, length);
	}
	return memory;
}

SIM_REPLACE(void *, memset)(void *memory, int byte, size_t size)
{
	return size >= HUGE_FROM && byte == 0 && (char *)memory >= heap &&
			       (char *)memory < heap + HEAP_SIZE
		       ? sparse_clear(memory, size)
		       : __real_memset(memory, byte, size);
}

SIM_REPLACE(void *, mmap)
(void *at, size_t size, int access, int flags, int fd, off_t offset)
{
	return self && fd < 0
		       ? sparse_clear(allocate(size, CLASSES), size)
		       : __real_mmap(at, size, access, flags, fd, offset);
}

SIM_REPLACE(int, munmap)(void *memory, size_t size)
{
	(void)size;
	free(memory);
	return 0;
}

/* --- the checkpoint ------------------------------------------------------- */

struct range {
	void *at;
	size_t size;
};

/* Each range is followed by its bytes. */
static struct arena checkpoint;

void memory_save(void *at, size_t size)
{
	const struct range range = { at, size };

	checkpoint.end = mempcpy(mempcpy(checkpoint.end, &range, sizeof(range)),
				 at, size);
}

/* The beginning of a writable segment becomes read-only after relocation. */
static int variables_save(struct dl_phdr_info *object, size_t size, void *data)
{
	uintptr_t fixed_until = 0;

	(void)size;
	(void)data;
	VOUCH_EACH (header, object->dlpi_phdr, object->dlpi_phnum)
		if (header->p_type == PT_GNU_RELRO)
			fixed_until = header->p_vaddr + header->p_memsz;
	VOUCH_EACH (header, object->dlpi_phdr, object->dlpi_phnum) {
		const uintptr_t to = header->p_vaddr + header->p_memsz;
		const uintptr_t from = header->p_vaddr > fixed_until
					       ? header->p_vaddr
					       : fixed_until;

		/* The dynamic linker has a lock of its own just now. */
		if (header->p_type == PT_LOAD && (header->p_flags & PF_W) &&
		    from < to && object->dlpi_addr != getauxval(AT_BASE))
			memory_save((void *)(object->dlpi_addr + from),
				    to - from);
		if (header->p_type == PT_TLS && object->dlpi_tls_data)
			memory_save(object->dlpi_tls_data, header->p_memsz);
	}
	return 0;
}

static void used_blocks_save(const struct arena *arena)
{
	for (char *at = arena->start; at < arena->end;) {
		const struct block *block = (struct block *)at;

		memory_save(at,
			    sizeof(*block) + (block->state ? block->room : 0));
		at += sizeof(*block) + block->room;
	}
}

static void checkpoint_take(void)
{
	checkpoint.start = checkpoint.end = memory_reserve(ARENA_SIZE);
	(void)dl_iterate_phdr(variables_save, NULL);
	memory_save(arenas[0].start, (size_t)(arenas[0].end - arenas[0].start));
	VOUCH_EACH (arena, arenas + 1, VOUCH_COUNT(arenas) - 1)
		used_blocks_save(arena);
	coroutines_save();
}

static void checkpoint_restore(void)
{
	const struct arena whole = checkpoint;
	struct range range;

	for (char *at = whole.start; at < whole.end; at += range.size) {
		memcpy(&range, at, sizeof(range));
		at += sizeof(range);
		memcpy(range.at, at, range.size);
	}
	*(volatile struct arena *)&checkpoint = whole;
}

int sim_branch(int (*run)(void *data), void *data)
{
	static char *stack;
	int status = -1;
	pid_t child;

	(void)fflush(sim_output);
	if (!stack) {
		stack = memory_reserve(STACK_SIZE);
		checkpoint_take();
	}
	child = clone(run, stack + STACK_SIZE, CLONE_VM | CLONE_VFORK | SIGCHLD,
		      data);
	checkpoint_restore();
	if (child > 0)
		(void)waitpid(child, &status, 0);
	return status;
}
