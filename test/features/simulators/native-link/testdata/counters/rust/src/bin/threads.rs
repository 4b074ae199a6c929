use std::{io, thread};

fn main() {
    thread::spawn(|| loop {
        thread::sleep(counter::GOSSIP_INTERVAL);
        counter::gossip();
    });
    for line in io::stdin().lines() {
        thread::spawn(|| counter::handle(&line.unwrap()));
    }
}
