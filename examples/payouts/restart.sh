#!/bin/sh
# Kills the service if it runs, starts it in the background, and returns once it listens.
cd "$(dirname "$0")" || exit
[ ! -f .service.pid ] || kill -9 "$(cat .service.pid)" 2>/dev/null
: >.service.log
"${PYTHON:-python3}" main.py >>.service.log 2>&1 &
echo $! >.service.pid
until grep -q listening .service.log; do
	kill -0 $! 2>/dev/null || { cat .service.log >&2 && exit 1; }
	sleep 0.1
done
