"""postgres-writer.py NAME CONNINFO: inserts rows for ever, and prints "TIME ok ROW" or "TIME error TEXT" for each."""
import ctypes
import itertools
import sys
import time

COMMAND_OK = 1
SECONDS_BETWEEN_ROWS = 0.02

libpq = ctypes.CDLL("libpq.so.5")
libpq.PQconnectdb.restype = libpq.PQexec.restype = ctypes.c_void_p
libpq.PQerrorMessage.restype = ctypes.c_char_p

name, conninfo = sys.argv[1:]
session = None
for number in itertools.count():
    session = session or ctypes.c_void_p(libpq.PQconnectdb(conninfo.encode()))
    row = f"{name}-{number}"
    result = ctypes.c_void_p(libpq.PQexec(session, f"insert into written values ('{row}')".encode()))
    if libpq.PQresultStatus(result) == COMMAND_OK:
        print(f"{time.time():.3f} ok {row}", flush=True)
    else:
        reason = " ".join(libpq.PQerrorMessage(session).decode(errors="replace").split())
        print(f"{time.time():.3f} error {reason}", flush=True)
        libpq.PQfinish(session)
        session = None
    libpq.PQclear(result)
    time.sleep(SECONDS_BETWEEN_ROWS)
