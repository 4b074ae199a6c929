<?php
// Awards the points of each order. It exits on an error, and its supervisor starts it again.

require __DIR__ . '/database.php';

$db = connect();
while (true) {
    $db->beginTransaction();
    $job = run($db, 'SELECT id, payload FROM jobs ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED')->fetch();
    if ($job) {
        $orderId = json_decode($job['payload'])->order;
        $customerId = run($db, 'SELECT customer_id FROM orders WHERE id = ?', [$orderId])->fetchColumn();
        run($db, 'UPDATE customers SET points = points + 10 WHERE id = ?', [$customerId]);
        run($db, 'DELETE FROM jobs WHERE id = ?', [$job['id']]);
    }
    $db->commit();
    if (!$job) {
        sleep(1);
    }
}
