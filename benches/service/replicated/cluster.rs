//! The three processes of one side, which the benchmark controls through their standard input and output.

use crate::load::{Plan, Report};
use crate::{NODES, Side};
use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Child, ChildStdin, ChildStdout, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};
use synod_service_bench::statistics::quantile;
use synod_service_bench::{Error, machine};
use tempfile::TempDir;

/// The timeout for the first election. With slow syncs, creating the directories takes many seconds.
const TIMEOUT: Duration = Duration::from_secs(90);

const WARM_UP: Duration = Duration::from_secs(1);

/// The results of one measurement.
#[derive(Clone, Copy, Debug)]
pub struct Figures {
    /// Calls per second.
    pub rate: f64,
    pub p50: Duration,
    pub p99: Duration,
    /// CPU time per call, summed over all nodes.
    pub processor_seconds: f64,
    /// Bytes written to files per call, summed over all nodes.
    pub bytes: f64,
}

/// A node also exits when its input ends, so that an interrupted benchmark leaves none running.
struct Process {
    child: Child,
    input: ChildStdin,
    output: BufReader<ChildStdout>,
    /// The bytes of its output so far, which the system counts as written too.
    received: u64,
}

impl Process {
    fn send(&mut self, line: &str) -> Result<(), Error> {
        Ok(writeln!(self.input, "{line}")?)
    }

    fn receive(&mut self) -> Result<String, Error> {
        let mut line = String::new();
        if self.output.read_line(&mut line)? == 0 {
            return Err(format!("a node has ended with {}", self.child.wait()?).into());
        }
        self.received += line.len() as u64;
        Ok(line.trim_end().into())
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

pub struct Cluster {
    nodes: Vec<Process>,
    /// Deleted on drop. It is declared after `nodes`, so that they are killed first.
    _directory: TempDir,
}

impl Cluster {
    pub fn start(side: Side, data: &Path, sync_ms: Option<u64>) -> Result<Self, Error> {
        let directory = tempfile::Builder::new().prefix("replicated-bench-").tempdir_in(data)?;
        let addresses = machine::free_ports(NODES)?;
        let mut nodes = Vec::new();
        for id in 0..NODES {
            let mut command = machine::command(&std::env::current_exe()?, sync_ms)?;
            command.args(["node", &side.name(), &id.to_string()]).arg(directory.path().join(id.to_string()));
            command.args(addresses.iter().map(ToString::to_string));
            let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
            let input = child.stdin.take().expect("it is piped");
            let output = BufReader::new(child.stdout.take().expect("it is piped"));
            nodes.push(Process { child, input, output, received: 0 });
        }
        Ok(Cluster { nodes, _directory: directory })
    }

    pub fn measure(mut self, plan: Plan, all_nodes: bool) -> Result<Figures, Error> {
        let leader = self.leader()?;
        let mut clients = [0; NODES];
        for client in 0..plan.clients {
            clients[if all_nodes { (leader + client) % NODES } else { leader }] += 1;
        }
        self.run(Plan { duration: WARM_UP, ..plan }, clients)?;
        let (processor_before, bytes_before) = self.usage()?;
        let reports = self.run(plan, clients)?;
        let (processor, bytes) = self.usage()?;
        let calls = reports.iter().map(|report| report.calls).sum::<usize>() as f64;
        let rate = reports.iter().map(|report| report.calls as f64 / report.took.as_secs_f64()).sum();
        let mut latencies = Vec::from_iter(reports.into_iter().flat_map(|report| report.latencies));
        latencies.sort_unstable();
        Ok(Figures {
            rate,
            p50: quantile(&latencies, 0.50),
            p99: quantile(&latencies, 0.99),
            processor_seconds: (processor - processor_before).as_secs_f64() / calls,
            bytes: (bytes - bytes_before) as f64 / calls,
        })
    }

    /// Waits until all nodes name the same leader.
    fn leader(&mut self) -> Result<usize, Error> {
        let deadline = Instant::now() + TIMEOUT;
        while Instant::now() < deadline {
            let mut leaders = Vec::new();
            for node in &mut self.nodes {
                node.send("leader")?;
                leaders.push(node.receive()?.parse::<usize>().ok());
            }
            leaders.dedup();
            if let [Some(leader)] = leaders[..] {
                return Ok(leader);
            }
            sleep(Duration::from_millis(100));
        }
        Err(format!("the nodes have no leader after {TIMEOUT:?}").into())
    }

    /// Runs the plan with this number of clients on each node.
    fn run(&mut self, plan: Plan, clients: [usize; NODES]) -> Result<Vec<Report>, Error> {
        let mut busy = Vec::from_iter(self.nodes.iter_mut().zip(clients).filter(|(_, clients)| *clients > 0));
        for (node, clients) in &mut busy {
            node.send(&Plan { clients: *clients, ..plan }.to_line())?;
        }
        busy.into_iter().map(|(node, _)| Report::parse(&node.receive()?)).collect()
    }

    /// Returns the CPU time and the written bytes of all nodes so far.
    fn usage(&self) -> Result<(Duration, u64), Error> {
        let mut processor = Duration::ZERO;
        let mut bytes = 0;
        for node in &self.nodes {
            processor += machine::processor_time(node.child.id())?;
            bytes += machine::bytes_written(node.child.id())? - node.received;
        }
        Ok((processor, bytes))
    }
}
