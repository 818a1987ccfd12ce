//! The command-line arguments of the service.

use super::backend::Engine;
use std::num::NonZeroUsize;
use std::path::PathBuf;

/// `synod init`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod init --config node.toml                          once on each node of a new cluster
  synod init --config node.toml --join 10.0.0.1:8000     add a node to a running cluster

Records the store's owner and the cluster's members. The data directory must be empty, and the other
nodes must not know this node yet: a node that lost its store and restarts empty has forgotten its
promises, which no algorithm tolerates.

With --join, SYNOD_TOKEN gives the admin token, and SYNOD_CA_FILE the CA of a node that uses TLS.")]
pub struct Init {
    /// The node's configuration file
    #[arg(long, value_name = "FILE")]
    pub config: PathBuf,
    /// Join a running cluster through this node's HTTP address
    #[arg(long, value_name = "HOST:PORT")]
    pub join: Option<String>,
}

/// `synod members`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod members --endpoint 10.0.0.1:8000                         list the members
  synod members --endpoint 10.0.0.1:8000 remove 2                remove node 2
  synod members --endpoint 10.0.0.1:8000 move 1 10.0.0.9:7400    change node 1's address

Any node accepts these requests, and the cluster keeps serving meanwhile. IDs are never reused.

A new node takes the next free ID. Write its configuration, with its address at that index of
addresses, then run on its machine:
  synod init --config node.toml --join 10.0.0.1:8000
  synod serve --config node.toml
It starts as a learner and votes once it has caught up. To replace a node that is dead or has lost
its store, remove it, then add a new one.

SYNOD_TOKEN gives the admin token, and SYNOD_CA_FILE the CA of a node that uses TLS.")]
pub struct Members {
    /// HTTP address of any node of the cluster
    #[arg(long = "endpoint", value_name = "HOST:PORT")]
    pub at: String,
    /// The change to make; without one, the members are listed.
    #[command(subcommand)]
    pub change: Option<MemberChange>,
}

/// A change of the members.
#[derive(Debug, clap::Subcommand)]
pub enum MemberChange {
    /// Add a node; then initialize it with 'init --join'
    Add {
        /// The node's peer address
        #[arg(value_name = "HOST:PORT")]
        address: String,
    },
    /// Remove a node
    Remove {
        /// The node's ID
        node: usize,
        /// Accept the removal even if the other nodes have no reachable majority; it completes once they have one
        #[arg(long)]
        force: bool,
    },
    /// Change a node's peer address
    Move {
        /// The node's ID
        node: usize,
        /// The node's peer address
        #[arg(value_name = "HOST:PORT")]
        address: String,
        /// Accept the change even if the cluster has no majority until the node runs at that address
        #[arg(long)]
        force: bool,
    },
}

/// `synod backup`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod backup --endpoint 10.0.0.1:8000 shop.backup
  synod backup --config node.toml shop.backup      from a stopped node, if the majority is lost
  synod restore --config node.toml shop.backup     on each machine of a new cluster

The file is a point-in-time copy of all keys, including every write acknowledged before the backup.
Its checksums are verified before it is saved. A stopped node may lack the latest writes.

SYNOD_TOKEN gives the admin token, and SYNOD_CA_FILE the CA of a node that uses TLS.")]
pub struct Backup {
    /// HTTP address of any node of the cluster
    #[arg(long = "endpoint", value_name = "HOST:PORT", required_unless_present = "config")]
    pub at: Option<String>,
    /// Read the data directory of the stopped node with this configuration file instead
    #[arg(long, value_name = "FILE", conflicts_with = "at")]
    pub config: Option<PathBuf>,
    /// The backup file to create
    pub file: PathBuf,
}

/// `synod restore`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod restore --config node.toml shop.backup
  synod serve --config node.toml

Run this instead of 'init' on each node of a new cluster, with the same file. The new cluster's name
must differ from the old one's.")]
pub struct Restore {
    /// The node's configuration file
    #[arg(long, value_name = "FILE")]
    pub config: PathBuf,
    /// The backup file to read
    pub file: PathBuf,
}

/// `synod serve`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod init --config node.toml     once
  synod serve --config node.toml

Each node has its own configuration file, with its own id:

  cluster = \"orders\"
  id = 0
  addresses = [\"10.0.0.1:7400\", \"10.0.0.2:7400\", \"10.0.0.3:7400\"]
  data = \"/var/lib/orders\"

  # Below, only http is required, and secret_file and token_file unless all addresses are loopback.
  # The values shown are the defaults, except that seed, listen and all files are unset by default.
  seed = 7                          # random seed; if unset, a new one at each start
  batch = 256                       # maximum steps per disk sync
  listen = \"0.0.0.0:7400\"           # peer listen address, if not the node's entry in addresses
  queues = { messages = 1024, requests = 1024, indications = 1024 }
  timers = { scale = 1.0 }          # 2.0 doubles every protocol timeout

  [record]                          # for synod replay raft_key_value /var/log/orders
  directory = \"/var/log/orders\"     # if unset, nothing is recorded
  max_file_bytes = 67108864         # maximum size of one file
  max_files = 16                    # number of files to keep

  [transport]                       # must match on all nodes; in bytes and milliseconds
  secret_file = \"cluster.secret\"    # for mutual TLS; create it once: openssl rand -hex 32
  insecure = false                  # true allows other machines without a secret or tokens
  frame_limit = 4194304             # maximum frame size; larger messages are fragmented
  queue_messages = 16384            # send queue capacity per peer
  queue_bytes = 16777216
  handshake_timeout = 5000
  max_handshakes = 64               # maximum concurrent handshakes
  keep_alive = 1000                 # idle time before a keep-alive is sent
  idle_timeout = 5000               # close a connection that is silent for this time
  write_timeout = 10000             # close a connection whose peer reads nothing for this time
  backoff = 50                      # initial reconnect delay
  backoff_limit = 2000              # maximum reconnect delay

  # [transport.tls]                 # certificates from your own CA, instead of secret_file
  # ca = \"ca.pem\"                   # the cluster's CA certificates
  # certificate = \"node-0.pem\"      # for the DNS name node-0.orders
  # key = \"node-0.key\"

  [application]
  http = \"10.0.0.1:8000\"
  engine = \"raft\"                   # or \"paxos\"; or \"abd\", which cannot compare and set
  timeout = 5.0                     # seconds until a request fails with 503 or 504
  connections = 768                 # maximum client connections; beyond it, clients get 503
  client_timeout = 30.0             # seconds a client may take to send or read
  idempotency_retention = 86400.0   # seconds for which an Idempotency-Key is kept
  # These keys show examples.
  quota_bytes = 2147483648          # writes get 507 past it; default: 1/4 of memory (abd: 1/16)
  history_bytes = 67108864          # changes kept for watches and pages; default: up to this
  idempotency_bytes = 1073741824    # new Idempotency-Keys get 507 past it; default: up to this
  buffer_bytes = 1073741824         # for large requests and responses; default: 1/8 of memory
  hosts = [\"kv.example.com\"]        # the only public DNS names that Host may have
  origins = [\"http://example.com\"]  # web pages that may send requests through a proxy
  token_file = \"client.token\"       # bearer tokens of clients, one per line
  admin_token_file = \"admin.token\"  # bearer tokens for /members and /backup

  [application.tls]                 # if unset, client traffic is plaintext
  certificate = \"kv.pem\"
  key = \"kv.key\"

Prints http://… once it listens: PUT, GET and DELETE /kv/KEY, GET /status, /metrics and /healthz.
With raft or paxos, also GET /kv and /watch, POST /txn and /leases.
If-Match: \"VERSION\" writes only if the key has that version; If-None-Match: * only if it is absent.
Stop it with Ctrl-C or SIGTERM. SYNOD_LOG=info logs more to standard error.")]
pub struct Serve {
    /// The node's configuration file
    #[arg(long, value_name = "FILE")]
    pub config: PathBuf,
}

/// `synod cluster`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod cluster                                      three nodes with temporary data
  synod cluster --nodes 5 --data ./here --base-port 8000
  synod cluster --engine abd                         a leaderless store

Prints each node's URL, then a curl command to try. Stop it with Ctrl-C. With --data, the data
survives a restart.")]
pub struct Cluster {
    /// Number of nodes
    #[arg(long, value_name = "N", default_value = "3", allow_hyphen_values = true)]
    pub nodes: NonZeroUsize,
    /// Replication engine
    #[arg(long, value_enum, default_value_t)]
    pub engine: Engine,
    /// Data directory [default: a temporary one, removed on exit]
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
    /// First HTTP port; the peer ports follow [default: free ports]
    #[arg(long, value_name = "P", allow_hyphen_values = true)]
    pub base_port: Option<u16>,
}
