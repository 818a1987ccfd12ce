//! Primary-backup replication of the key-value state machine on two nodes. An arbitration server, replicated by Raft on
//! three nodes, grants the views for two failovers.

use std::error::Error;
use synod::consensus::raft::{self, Configuration, Raft};
use synod::event::processes;
use synod::link::perfect::PerfectLinks;
use synod::replication::primary_backup::PrimaryBackup;
use synod::replication::primary_backup::arbitration::Command::{Joined, TestAndSet};
use synod::replication::primary_backup::arbitration::{Arbitration, Denial};
use synod::replication::view::{Indication, Request, View};
use synod::runtime::transport::{memory::Hub, tcp::Tcp};
use synod::runtime::{Node, store::Memory};
use synod::service::key_value::{Command, Condition, KeyValue, Output};
use synod::stack::Stack;

type Fallible<T> = Result<T, Box<dyn Error>>;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Fallible<()> {
    let (hub, mut arbiters, mut requests) = (Hub::default(), Vec::new(), 0);
    let server = Raft::new(Configuration::new(processes(3).collect())?, Arbitration::new(2, View::new(0, [0, 1]))?);
    for id in 0..3 {
        let node = Node::builder(server.clone()).id(id).processes(3).transport(hub.transport());
        arbiters.push(node.store(Memory::new()).start().await?);
    }
    let mut arbitrate = async |command| -> Fallible<Result<View, Denial>> {
        requests += 1;
        let request = raft::Request::Propose { number: requests, command };
        let is_too_early = raft::Indication::is_too_early;
        match arbiters[0].call_with_retry(request, raft::Request::is_answered_by, is_too_early).await? {
            raft::Indication::Applied { output, .. } => Ok(output),
            other => Err(format!("the arbitration server has not applied the command: {other:?}").into()),
        }
    };

    // The directory holds no data here. It only lets a node detect that it has restarted and lost its state.
    let directory = tempfile::tempdir()?;
    let open = async |id: usize, port: Tcp, addresses: &[String]| -> Fallible<_> {
        let actor = Stack::new(
            PrimaryBackup::new(2, View::new(0, [0, 1]), KeyValue::default())?,
            PerfectLinks::new().in_order(),
        );
        let node = Node::builder(actor).id(id).addresses(addresses).transport(port);
        Ok(node.open(directory.path().join(id.to_string()), "primary-backup").await?)
    };
    let first = Tcp::bind("127.0.0.1:0").await?;
    let second = Tcp::bind("127.0.0.1:0").await?;
    let mut addresses = [&first, &second].map(|port| port.address().to_string());
    let mut nodes: [_; 2] = tokio::try_join!(open(0, first, &addresses), open(1, second, &addresses))?.into();
    let command = Command::Put { key: "drink".into(), value: "tea".into(), condition: Condition::Always };
    nodes[0].call(Request::Apply { number: 0, command }, Request::is_answered_by).await?;

    for (number, primary, backup) in [(1, 0, 1), (3, 1, 0)] {
        nodes[primary].shutdown().await?;
        let alone = arbitrate(TestAndSet(View::new(number, [backup]))).await??;
        assert!(arbitrate(TestAndSet(View::new(number, [primary]))).await?.is_err(), "a number is granted once");
        nodes[backup].call(Request::View(alone), Request::is_answered_by).await?;
        let read = Request::Read { number, query: Command::Get { key: "drink".into() } };
        if let Indication::Answered(_, Output::Holds(Some(held))) =
            nodes[backup].call(read, Request::is_answered_by).await?
        {
            println!("node {backup} alone has {:?}", held.value);
        }
        let port = Tcp::bind("127.0.0.1:0").await?;
        addresses[primary] = port.address().to_string();
        nodes[backup].peers().change(primary, &addresses[primary])?;
        nodes[primary] = open(primary, port, &addresses).await?;
        let both = arbitrate(TestAndSet(View::new(number + 1, [backup, primary]))).await??;
        if let Indication::Joined(view) = nodes[primary].call(Request::View(both), Request::is_answered_by).await? {
            arbitrate(Joined(primary.into(), view)).await??;
        }
    }
    Ok(())
}
