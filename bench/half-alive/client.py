"""client.py ping ADDRESS | http ADDRESS:PORT: asks for ever, and prints "TIME ok" for each good answer."""
import http.client
import itertools
import os
import select
import socket
import struct
import sys
import time

PING_INTERVAL = 0.05
# A later answer has waited in the kernel until ARP found an owner of the address.
PING_TIMEOUT = 0.3
HTTP_INTERVAL = 0.1
HTTP_TIMEOUT = 1.0

ECHO_REPLY, ECHO_REQUEST = 0, 8
IP_HEADER = 20
# Type, code, checksum, sender, sequence number, and the times at which the request was due and was sent.
ECHO = struct.Struct("!BBHHHdd")


def request(sender: int, due: float) -> bytes:
    rest = (sender, 0, due, time.time())
    total = sum(word for (word,) in struct.iter_unpack("!H", ECHO.pack(ECHO_REQUEST, 0, 0, *rest)))
    return ECHO.pack(ECHO_REQUEST, 0, -total % 0xFFFF, *rest)


def ping(address: str) -> None:
    """Prints the time at which a request was due, so that a pause of this program does not count as silence."""
    link = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP)
    link.setblocking(False)
    own = os.getpid() & 0xFFFF
    for due in itertools.count(time.time(), PING_INTERVAL):
        while select.select([link], [], [], max(0.0, due - time.time()))[0]:
            packet, (source, _) = link.recvfrom(IP_HEADER + ECHO.size)
            if source == address and len(packet) == IP_HEADER + ECHO.size:
                kind, _, _, sender, _, was_due, sent = ECHO.unpack_from(packet, IP_HEADER)
                if (kind, sender) == (ECHO_REPLY, own) and time.time() - sent < PING_TIMEOUT:
                    print(f"{was_due:.3f} ok", flush=True)
        try:
            link.sendto(request(own, due), (address, 0))
        except OSError:
            pass  # No host has the address.


def get(server: str) -> None:
    while True:
        connection = http.client.HTTPConnection(server, timeout=HTTP_TIMEOUT)
        try:
            connection.request("GET", "/")
            if connection.getresponse().status == http.client.OK:
                print(f"{time.time():.3f} ok", flush=True)
        except (OSError, http.client.HTTPException):
            pass  # The missing line is the result.
        connection.close()
        time.sleep(HTTP_INTERVAL)


if __name__ == "__main__":
    if len(sys.argv) != 3 or sys.argv[1] not in ("ping", "http"):
        sys.exit(__doc__)
    (ping if sys.argv[1] == "ping" else get)(sys.argv[2])
