//! The command line of an etcd node.

use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;

/// Sets up `command` to run an etcd node with default tuning.
pub fn configure(command: &mut Command, directory: &Path, (clients, peers): (&[SocketAddr], &[SocketAddr]), id: usize) {
    let (client, peer) = (format!("http://{}", clients[id]), format!("http://{}", peers[id]));
    let members: Vec<String> = peers.iter().enumerate().map(|(id, peer)| format!("node-{id}=http://{peer}")).collect();
    command.arg("--data-dir").arg(directory.join(format!("data-{id}")));
    command.args(["--name", &format!("node-{id}"), "--logger", "zap", "--log-level", "error"]);
    command.args(["--listen-client-urls", &client, "--advertise-client-urls", &client]);
    command.args(["--listen-peer-urls", &peer, "--initial-advertise-peer-urls", &peer]);
    command.args(["--initial-cluster", &members.join(","), "--initial-cluster-state", "new"]);
}
