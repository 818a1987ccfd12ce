//! The command lines of the service.

use super::keeper::Engine;
use std::num::NonZeroUsize;
use std::path::PathBuf;

/// `synod init`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod init --config node.toml                          each node of a new cluster, once
  synod init --config node.toml --join 10.0.0.1:8000     a node that joins one that runs

Writes once whose store it is, and who is in the cluster. A folder that holds anything is refused,
and so is a node that the others have met with a store: one that has lost its store and starts empty
has forgotten what it promised, which no algorithm survives.")]
pub struct Init {
    /// The configuration of the node
    #[arg(long, value_name = "FILE")]
    pub config: PathBuf,
    /// Joins the cluster of the node that serves there
    #[arg(long, value_name = "HOST:PORT")]
    pub join: Option<String>,
}

/// `synod members`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod members --at 10.0.0.1:8000                              who is there
  synod members --at 10.0.0.1:8000 remove 2                     node 2 is no more
  synod members --at 10.0.0.1:8000 move 1 10.0.0.9:7000         node 1 is reached elsewhere

Any node of the cluster can be asked; it goes on serving meanwhile. Ids are never used again.

A node joins with the next id: write its configuration, with its address at that place among the
addresses, then on its machine:
  synod init --config node.toml --join 10.0.0.1:8000
  synod serve --config node.toml
It learns first and votes later. Where a node is dead, or has lost its store, remove it, then let a
new one join.")]
pub struct Members {
    /// Where a node of the cluster serves
    #[arg(long, value_name = "HOST:PORT")]
    pub at: String,
    /// What is to change.
    #[command(subcommand)]
    pub change: Option<MemberChange>,
}

/// A change of the members.
#[derive(Debug, clap::Subcommand)]
pub enum MemberChange {
    /// Lets a new node in, which is then made with 'synod init --join'
    Add {
        /// Where the others reach it
        #[arg(value_name = "HOST:PORT")]
        address: String,
    },
    /// Removes a node
    Remove {
        /// Its id
        node: usize,
    },
    /// Tells all nodes where one of them is reached now
    Move {
        /// Its id
        node: usize,
        /// Where the others reach it
        #[arg(value_name = "HOST:PORT")]
        address: String,
    },
}

/// `synod backup`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod backup --at 10.0.0.1:8000 shop.backup
  synod restore --config node.toml shop.backup     on each machine of a new cluster

The file holds all keys as they were at one moment, with everything that was acknowledged before. It
is checksummed, and read once before it gets its name.")]
pub struct Backup {
    /// Where a node of the cluster serves
    #[arg(long, value_name = "HOST:PORT")]
    pub at: String,
    /// The new file
    pub file: PathBuf,
}

/// `synod restore`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod restore --config node.toml shop.backup
  synod serve --config node.toml

Takes the place of 'synod init', on each node of a new cluster, with the same file. The new cluster
wants another name than the old one.")]
pub struct Restore {
    /// The configuration of the node
    #[arg(long, value_name = "FILE")]
    pub config: PathBuf,
    /// The backup
    pub file: PathBuf,
}

/// `synod serve`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod init --config node.toml     once
  synod serve --config node.toml

The configuration, of which each node has its own with another id:

  cluster = \"orders\"
  id = 0
  addresses = [\"10.0.0.1:7000\", \"10.0.0.2:7000\", \"10.0.0.3:7000\"]
  data = \"/var/lib/orders\"

  # All that follows may be left out, but for http, and is then as it stands here. There is no seed,
  # listen, folder of a record or transport.tls unless it is named.
  seed = 7                          # of random choices; another at each start, unless it is named
  batch = 256                       # steps that are made durable at once
  listen = \"0.0.0.0:7000\"           # where it listens for its peers, if not at its own address
  queues = { messages = 1024, requests = 1024, indications = 1024 }
  timers = { scale = 1.0 }          # 2.0: all that the nodes wait for takes twice as long

  [record]                          # for synod replay raft_key_value /var/log/orders
  folder = \"/var/log/orders\"        # left out, nothing is recorded
  part_bytes = 67108864             # of one file
  parts = 16                        # files that are kept

  [transport]                       # the same on all nodes; in bytes and milliseconds
  frame_limit = 4194304             # of one frame; larger messages are fragmented
  queue_messages = 16384            # that wait for a peer
  queue_bytes = 16777216
  handshake = 5000
  half_open = 64                    # connections that may be in their handshake
  keep_alive = 1000                 # until a sign of life is sent
  silence = 5000                    # until a connection without one is given up
  stall = 10000                     # until one is given up whose peer takes nothing
  backoff = 50                      # until a connection is made again, at first
  backoff_limit = 2000              # and at most

  [transport.tls]                   # left out, nodes talk in the clear: within a network you trust
  authorities = \"authorities.pem\"   # who signs for the cluster
  certificate = \"node-0.pem\"        # for the DNS name node-0.orders
  key = \"node-0.key\"

  [application]
  http = \"10.0.0.1:8000\"
  engine = \"raft\"                   # or \"paxos\"; or \"abd\", which cannot compare and set
  timeout = 5.0                     # seconds until a client is told that nobody answers
  connections = 768                 # of clients; while all are in use, others get 503
  patience = 30.0                   # seconds that a client may take for headers, a body, an answer

Prints http://… once it listens: PUT, GET and DELETE /kv/KEY, GET /status, /metrics and /healthz.
With raft also GET /kv and /watch, POST /txn and /leases.
With If-Match: \"VERSION\" or If-None-Match: *, a key is changed only if it holds that, or nothing.
Ctrl-C ends it. SYNOD_LOG=info says more on standard error.")]
pub struct Serve {
    /// The configuration of the node
    #[arg(long, value_name = "FILE")]
    pub config: PathBuf,
}

/// `synod cluster`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod cluster                                      three nodes that keep their data until they end
  synod cluster --nodes 5 --data ./here --base-port 8000
  synod cluster --engine abd                         a store without a leader

Prints http://… for each node, then something to try. Ctrl-C ends it; with --data, the next start
has the data.")]
pub struct Cluster {
    /// So many nodes
    #[arg(long, value_name = "N", default_value = "3", allow_hyphen_values = true)]
    pub nodes: NonZeroUsize,
    /// What keeps the store
    #[arg(long, value_enum, default_value_t)]
    pub engine: Engine,
    /// Keeps the data in this folder [default: one that is removed at the end]
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
    /// The nodes serve on ports from here on, and talk on the next [default: free ones]
    #[arg(long, value_name = "P", allow_hyphen_values = true)]
    pub base_port: Option<u16>,
}
