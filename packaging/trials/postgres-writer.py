"""postgres-writer.py NAME CONNINFO: inserts rows for ever.

Prints "TIME ok ROW ERA" or "TIME error TEXT" for each. ERA is the value that the server has put into that column.
"""
import ctypes
import itertools
import sys
import time

TUPLES_OK = 2
SECONDS_BETWEEN_ROWS = 0.02

libpq = ctypes.CDLL("libpq.so.5")
libpq.PQconnectdb.restype = libpq.PQexec.restype = ctypes.c_void_p
libpq.PQerrorMessage.restype = libpq.PQgetvalue.restype = ctypes.c_char_p

name, conninfo = sys.argv[1:]
session = None
for number in itertools.count():
    session = session or ctypes.c_void_p(libpq.PQconnectdb(conninfo.encode()))
    row = f"{name}-{number}"
    result = ctypes.c_void_p(libpq.PQexec(session, f"insert into written values ('{row}') returning era".encode()))
    if libpq.PQresultStatus(result) == TUPLES_OK:
        print(f"{time.time():.3f} ok {row} {libpq.PQgetvalue(result, 0, 0).decode()}", flush=True)
    else:
        reason = " ".join(libpq.PQerrorMessage(session).decode(errors="replace").split())
        print(f"{time.time():.3f} error {reason}", flush=True)
        libpq.PQfinish(session)
        session = None
    libpq.PQclear(result)
    time.sleep(SECONDS_BETWEEN_ROWS)
