#!/usr/bin/python3
"""sales_ranks.py [PRODUCTS] - finds the ten best sellers among a million products.

A key holds up to 10,000 fields, and a write costs time for the whole key. So a hash spreads the products
over many keys. A product has all its sales in one key, so each of the ten best is in the top ten of its
key. $CARTWHEEL_NODE names other nodes than the default one.
"""
import asyncio
import heapq
import os
import sys
import time
import zlib
from collections import defaultdict

sys.path.insert(0, os.path.join(os.path.dirname(__file__), ".."))  # not needed once it is installed
from cartwheel import AsyncClient, Change  # noqa: E402

SHARDS = 256  # Another number moves the products to other keys, so choose it once.
KEPT_SECONDS = 3600


def key_of(shop: str, product: str) -> str:
    return f"{shop}/{zlib.crc32(product.encode()) % SHARDS}"  # Python's `hash` differs between processes.


async def load(client: AsyncClient, shop: str, sales: dict[str, int]) -> None:
    """Counts many sales with one write for each key."""
    products = defaultdict(list)
    for product in sales:
        products[key_of(shop, product)].append(product)
    for key, names in products.items():
        await client.write(key, [Change.add(sales[name], field=name) for name in names], ttl=KEPT_SECONDS)


async def best_sellers(client: AsyncClient, shop: str, n: int) -> list[tuple[bytes, float]]:
    tops = await asyncio.gather(*(client.top(f"{shop}/{shard}", n) for shard in range(SHARDS)))
    return heapq.nlargest(n, (pair for top in tops for pair in top), key=lambda pair: (pair[1], pair[0]))


async def main(products: int) -> None:
    shop = "sold/" + os.urandom(8).hex()
    async with AsyncClient(timeout=30) as client:
        await load(client, shop, {f"product{number}": products // number for number in range(1, products + 1)})
        await client.add(key_of(shop, "product77"), products, field="product77")  # one large order

        began, used = time.monotonic(), time.process_time()
        for product, sold in await best_sellers(client, shop, 10):
            print(sold, product.decode())
        print(f"in {time.monotonic() - began:.3f} s, with {time.process_time() - used:.3f} s of this program's CPU time")


if __name__ == "__main__":
    asyncio.run(main(int(sys.argv[1]) if sys.argv[1:] else 1000000))
