use tokio::io::{self, AsyncBufReadExt, BufReader};

fn main() {
    tokio::runtime::Runtime::new().unwrap().block_on(async {
        tokio::spawn(async {
            loop {
                tokio::time::sleep(counter::GOSSIP_INTERVAL).await;
                counter::gossip();
            }
        });
        let mut lines = BufReader::new(io::stdin()).lines();
        while let Some(line) = lines.next_line().await.unwrap() {
            tokio::spawn(async move { counter::handle(&line) });
        }
    });
}
