"""test_names.py - a failed lookup changes nothing that worked."""
import socket
import unittest
from unittest import mock

import zmq

from cartwheel import CartwheelError, Client, names


class Names(unittest.TestCase):
    def test_the_last_good_addresses_stay_unconfirmed_with_one_warning(self):
        name, address = names.name_of("tcp://node.invalid:1"), "tcp://10.0.0.1:1"
        with mock.patch("socket.getaddrinfo", return_value=[(0, 0, 0, "", ("10.0.0.1", 0))]) as look_up:
            name.refresh(True, 60)
            with mock.patch.object(names, "CONFIRMED", 600), mock.patch.object(names, "DOUBT", 600):
                self.assertEqual([name.confirms(one) for one in (address, "tcp://10.0.0.2:1")], [True, False])
            look_up.side_effect = socket.gaierror
            with self.assertLogs("cartwheel") as log, mock.patch.object(names, "DOUBT", 0):
                for _ in range(3):
                    name.refresh(True, 60)
        self.assertEqual((names.name_of("tcp://node.invalid:1").endpoints, len(log.output)), ([address], 1))

    def test_with_a_proxy_no_name_is_looked_up(self):
        """Nothing connects: libzmq 4.3.4 aborts if a socket is closed while it waits for its proxy."""
        def connect(one, address, real=zmq.Socket.connect):
            return asked.append(address) if address.startswith("tcp:") else real(one, address)
        asked = []
        with zmq.Context() as context, mock.patch.object(zmq.Socket, "connect", connect), mock.patch.object(names.Name, "refresh") as refresh:
            context.setsockopt(zmq.SOCKS_PROXY, b"127.0.0.1:1")
            with Client("first.invalid", "second.invalid", context=context, timeout=0.3) as client:
                self.assertRaises(CartwheelError, client.get, "k")
        self.assertIn("tcp://first.invalid:7101", asked)
        refresh.assert_not_called()
