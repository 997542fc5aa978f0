// SPDX-License-Identifier: GPL-2.0-or-later

// The pgx client of clients.py.
package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"regexp"
	"time"

	"github.com/jackc/pgx/v4"
)

var connection *pgx.Conn

func query(statement string) (first interface{}, err error) {
	ctx := context.Background()
	if connection == nil {
		if connection, err = pgx.Connect(ctx, os.Args[1]); err != nil {
			return nil, err
		}
	}
	if advice := regexp.MustCompile(`WithTimeout\(ctx, (\d+)\*time.Second`).FindStringSubmatch(os.Args[2]); advice != nil {
		limit, _ := time.ParseDuration(advice[1] + "s")
		limited, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		ctx = limited
	}
	// Rows.Err reports the errors of Query and Values too.
	rows, _ := connection.Query(ctx, statement)
	for rows.Next() {
		if values, err := rows.Values(); err == nil {
			first = values[0]
		}
	}
	if rows.Err() != nil {
		connection.Close(ctx)
		connection = nil
	}
	return first, rows.Err()
}

func main() {
	input := bufio.NewScanner(os.Stdin)
	input.Buffer(nil, 1<<26)
	for input.Scan() {
		if first, err := query(input.Text()); err != nil {
			fmt.Printf("error %q\n", err)
		} else {
			fmt.Println("ok", first)
		}
	}
}
