<?php
// A shop on PDO, whose worker polls a table of jobs. SHOP_BUG selects a bug: "race" or "job".

require __DIR__ . '/../database.php';

function respond(int $status, array $body): never
{
    http_response_code($status);
    header('Content-Type: application/json');
    exit(json_encode($body));
}

function placeOrder(PDO $db, int $productId, int $customerId): never
{
    $bug = getenv('SHOP_BUG');
    $lock = $bug === 'race' ? '' : ' FOR UPDATE';
    $db->beginTransaction();
    $stock = run($db, "SELECT stock FROM products WHERE id = ?$lock", [$productId])->fetchColumn();
    if (!$stock) {
        $db->rollBack();
        respond(409, ['error' => 'sold out']);
    }
    run($db, 'UPDATE products SET stock = ? WHERE id = ?', [$stock - 1, $productId]);
    run($db, 'INSERT INTO orders (product_id, customer_id) VALUES (?, ?)', [$productId, $customerId]);
    $orderId = (int) $db->lastInsertId();
    if ($bug === 'job') {
        // A crash after this commit loses the job.
        $db->commit();
        $db->beginTransaction();
    }
    run($db, 'INSERT INTO jobs (payload) VALUES (?)', [json_encode(['order' => $orderId])]);
    $db->commit();
    respond(201, ['id' => $orderId]);
}

$route = $_SERVER['REQUEST_METHOD'] . ' ' . parse_url($_SERVER['REQUEST_URI'], PHP_URL_PATH);
if ($route === 'POST /orders') {
    $input = json_decode(file_get_contents('php://input'), true);
    placeOrder(connect(), $input['product'], $input['customer']);
}
if (preg_match('#^GET /products/(\d+)$#', $route, $match)) {
    $product = run(connect(), 'SELECT * FROM products WHERE id = ?', [$match[1]])->fetch();
    if ($product) {
        respond(200, $product);
    }
}
respond(404, ['error' => 'not found']);
