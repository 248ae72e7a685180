"""The measurements of directories.sh. All hosts share one kernel, and so one clock."""
import os
import random
import socket
import statistics
import subprocess
import sys
import time

FOLDERS = 1000
# A file or an answer that takes longer counts with this many seconds.
PATIENCE = 60


def tree(top, files):
    """Makes empty files that rsync finds equal on all hosts."""
    for folder in range(FOLDERS):
        os.makedirs(f"{top}/{folder}")
        for number in range(folder, int(files), FOLDERS):
            with open(f"{top}/{folder}/{number}", "wb") as file:
                os.utime(file.fileno(), (1e9, 1e9))
        os.utime(f"{top}/{folder}", (1e9, 1e9))


def write(count, top):
    """Writes files that contain their time. The pauses are random, so that no timer is always hit alike."""
    for number in range(int(count)):
        time.sleep(3 + random.random())
        with open(f"{top}/{number}/new", "w", encoding="ascii") as file:
            file.write(f"{time.time()}\n")


def wait_for(count, *tops):
    """Prints for each directory the median of the seconds that those files took."""
    delays = {top: [] for top in tops}
    end = time.monotonic() + 4 * int(count) + PATIENCE
    while time.monotonic() < end and any(len(seen) < int(count) for seen in delays.values()):
        for top, seen in delays.items():
            try:
                with open(f"{top}/{len(seen)}/new", encoding="ascii") as file:
                    seen.append(time.time() - float(file.read()))
            except (FileNotFoundError, ValueError):
                pass
        time.sleep(0.01)
    print(*(f"{statistics.median(seen + [PATIENCE] * (int(count) - len(seen))):.2f}" for seen in delays.values()))


def rest(seconds, *units):
    """Prints the percent of a core that each unit uses, with all its processes."""

    def used(unit):
        group = subprocess.check_output(["systemctl", "show", "--value", "-p", "ControlGroup", unit], text=True).strip()
        if not group:
            sys.exit(f"{unit} does not run")
        with open(f"/sys/fs/cgroup{group}/cpu.stat", encoding="ascii") as file:
            return int(dict(line.split() for line in file)["usage_usec"]) / 1e6, time.monotonic()

    before = [used(unit) for unit in units]
    time.sleep(int(seconds))
    after = [used(unit) for unit in units]
    print(*(f"{100 * (b[0] - a[0]) / (b[1] - a[1]):.3f}" for a, b in zip(before, after)))


def answers(address):
    try:
        with socket.create_connection((address, 80), timeout=0.05) as connection:
            connection.settimeout(0.2)
            connection.sendall(b"HEAD / HTTP/1.0\r\n\r\n")
            return connection.recv(64).startswith(b"HTTP/")
    except OSError:
        return False


def ask(address, marks):
    """Creates MARKS.ready at the first answer. Prints the longest gap at the first answer after MARKS.end exists."""
    last, longest = None, 0
    while True:
        is_over = os.path.exists(f"{marks}.end")
        if answers(address) or (is_over and time.monotonic() - last > PATIENCE):
            now = time.monotonic()
            if last is None:
                open(f"{marks}.ready", "wb").close()
            last, longest = now, max(longest, now - (last or now))
            if is_over:
                print(f"{longest:.2f}")
                return
        time.sleep(0.02)


{"tree": tree, "write": write, "await": wait_for, "rest": rest, "ask": ask}[sys.argv[1]](*sys.argv[2:])
