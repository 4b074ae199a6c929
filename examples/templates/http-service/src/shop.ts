import { IGNORE_IDEMPOTENCY_KEY, SKIP_ROW_LOCK } from './bugs';
import { inTransaction, pool } from './connections';

export interface Order {
  /** The customer's own number for the order. */
  reference: number;
  item: string;
}

export interface Receipt {
  accepted: boolean;
}

export interface Audit {
  stock: Record<string, number>;
  orders: (Order & { shipped: boolean })[];
}

/** A client that gets no reply sends its request again, with the same key. */
export function placeOrder({ reference, item }: Order, givenKey: string | undefined): Promise<Receipt> {
  const key = IGNORE_IDEMPOTENCY_KEY ? undefined : givenKey;
  return inTransaction(async (db) => {
    const stock = await db.query(`SELECT units FROM stock WHERE item = $1${SKIP_ROW_LOCK ? '' : ' FOR UPDATE'}`, [
      item,
    ]);
    if (key !== undefined) {
      const earlier = await db.query('SELECT id FROM orders WHERE idempotency_key = $1', [key]);
      if (earlier.rows.length > 0) return { accepted: true };
    }
    const units: number = stock.rows[0]?.units ?? 0;
    if (units === 0) return { accepted: false };
    await db.query('UPDATE stock SET units = $2 WHERE item = $1', [item, units - 1]);
    const insert = 'INSERT INTO orders (reference, item, idempotency_key) VALUES ($1, $2, $3) RETURNING id';
    const order = await db.query(insert, [reference, item, key]);
    await db.query('INSERT INTO outbox VALUES ($1)', [order.rows[0].id]);
    return { accepted: true };
  });
}

/** One statement sees one snapshot. */
export async function audit(): Promise<Audit> {
  const { rows } = await pool.query<Audit>(`
    SELECT (SELECT json_object_agg(item, units ORDER BY item) FROM stock) AS stock,
      (SELECT coalesce(json_agg(json_build_object('reference', reference, 'item', item, 'shipped', order_id IS NOT NULL) ORDER BY id), '[]')
        FROM orders LEFT JOIN shipments ON order_id = id) AS orders`);
  return rows[0];
}
