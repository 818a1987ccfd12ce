//! A client that keeps sending requests to the running nodes in turn, and records the acknowledged ones.

use crate::cluster::Endpoints;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::thread::{self, JoinHandle};
use std::time::Duration;
use synod_test_support::blocking::until;

/// The pause after each request, which leaves the nodes time to catch up.
const PAUSE: Duration = Duration::from_millis(10);

/// What a client does after an error.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum OnError {
    /// Sends the same request to the next node.
    Retry,
    /// Goes on with the next number. The request may or may not take effect.
    Skip,
}

#[derive(Clone, Debug)]
pub struct Acknowledged {
    pub number: u64,
    pub node: usize,
    pub response: Vec<u64>,
}

/// A running client, which has one request in flight. It stops on drop.
pub struct Client {
    acknowledged: Arc<Mutex<Vec<Acknowledged>>>,
    is_stopped: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

impl Client {
    /// Starts a client that sends the `request` of each number from `first` on.
    pub fn start(endpoints: &Endpoints, first: u64, request: fn(u64) -> String, on_error: OnError) -> Self {
        let mut client = Client { acknowledged: Arc::default(), is_stopped: Arc::default(), thread: None };
        let endpoints = endpoints.clone();
        let acknowledged = client.acknowledged.clone();
        let is_stopped = client.is_stopped.clone();
        client.thread = Some(thread::spawn(move || {
            let mut number = first;
            while !is_stopped.load(Relaxed) {
                for node in endpoints.nodes() {
                    match endpoints.ask(node, &request(number)) {
                        Ok(response) => {
                            acknowledged.lock().unwrap().push(Acknowledged { number, node, response });
                            number += 1;
                        }
                        Err(_) => number += u64::from(on_error == OnError::Skip),
                    }
                    thread::sleep(PAUSE);
                }
            }
        }));
        client
    }

    pub fn acknowledged(&self) -> Vec<Acknowledged> {
        self.acknowledged.lock().unwrap().clone()
    }

    /// Waits until each of these nodes has acknowledged another request.
    #[track_caller]
    pub fn await_progress(&self, nodes: &[usize]) {
        let before = self.acknowledged.lock().unwrap().len();
        for node in nodes {
            let has_served = || self.acknowledged.lock().unwrap()[before..].iter().any(|it| it.node == *node);
            until(&format!("node {node} serves a client"), || has_served().then_some(()));
        }
    }

    /// Waits for the last request, and returns the acknowledged ones in order.
    pub fn finish(mut self) -> Vec<Acknowledged> {
        self.is_stopped.store(true, Relaxed);
        self.thread.take().unwrap().join().unwrap();
        self.acknowledged()
    }
}

impl Drop for Client {
    fn drop(&mut self) {
        self.is_stopped.store(true, Relaxed);
    }
}
