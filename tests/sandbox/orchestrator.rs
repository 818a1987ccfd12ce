//! Machines whose options never change, and which are restarted whenever they stop.

use crate::chain::Chain;
use std::path::PathBuf;
use std::time::Duration;
use synod::consensus::raft::StateMachine;
use synod::runtime::replica::{Error, Options, Replica, Role, Sandbox};
use tokio::time::sleep;

pub type Pod = Replica<(u64, String), u64>;

pub struct Orchestrator {
    pub sandbox: Sandbox,
    pub pods: Vec<Option<Pod>>,
    /// The directory of each machine.
    pub volumes: Vec<PathBuf>,
    /// The state after the commands that were acknowledged.
    expected: Chain,
}

impl Orchestrator {
    pub fn new(founders: usize) -> Self {
        let sandbox = Sandbox::new(founders);
        let volumes = (0..founders).map(|machine| sandbox.directory(machine)).collect();
        Orchestrator { sandbox, pods: vec![None; founders], volumes, expected: Chain::default() }
    }

    pub fn options(&self, machine: usize) -> Options {
        let addresses = (0..self.pods.len()).map(|founder| self.sandbox.address(founder));
        Options::new(&self.volumes[machine], machine, addresses).replace_if_wiped()
    }

    pub async fn open(&self, machine: usize, options: Options) -> Result<Pod, Error> {
        self.sandbox.run(machine, Replica::open(Chain::default(), options)).await
    }

    pub fn pod(&self, machine: usize) -> &Pod {
        self.pods[machine].as_ref().expect("the machine runs")
    }

    /// Makes one attempt to start the machine, unless it runs.
    pub async fn start(&mut self, machine: usize) {
        if self.pods[machine].as_ref().is_none_or(|pod| pod.status().borrow().role == Role::Stopped) {
            self.pods[machine] = self.open(machine, self.options(machine)).await.ok();
        }
    }

    pub async fn crash(&mut self, machine: usize) {
        if let Some(pod) = self.pods[machine].take() {
            self.sandbox.crash(&pod).await;
        }
    }

    pub async fn wipe(&mut self, machine: usize) {
        self.crash(machine).await;
        self.sandbox.wipe(machine);
    }

    /// Restarts stopped machines until all are the voters, and returns whether that happens within a minute.
    pub async fn settle(&mut self) -> bool {
        for _ in 0..120 {
            for machine in 0..self.pods.len() {
                self.start(machine).await;
            }
            if self.pods.iter().all(|pod| pod.as_ref().is_some_and(|pod| self.is_settled(pod))) {
                return true;
            }
            sleep(Duration::from_millis(500)).await;
        }
        false
    }

    fn is_settled(&self, pod: &Pod) -> bool {
        let ids = Vec::from_iter(self.pods.iter().flatten().map(Pod::id));
        let members = pod.members();
        let are_voters = members.iter().all(|member| member.is_voter && ids.contains(&member.id));
        pod.leader().is_some_and(|leader| ids.contains(&leader)) && are_voters && members.len() == self.pods.len()
    }

    /// Proposes a command on each machine, and checks that it follows all earlier ones.
    pub async fn write_everywhere(&mut self) {
        for pod in self.pods.iter().flatten() {
            let command = (self.expected.index, String::new());
            let output = StateMachine::apply(&mut self.expected, &command);
            assert_eq!(pod.propose(command).await.unwrap(), output);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_later_member_does_not_run_on_the_volume_of_another() {
    let mut cluster = Orchestrator::new(3);
    assert!(cluster.settle().await);
    cluster.crash(1).await;
    let sandbox = &cluster.sandbox;
    let moved = Options::new(sandbox.directory(1), 0, [sandbox.address(3)])
        .join_through([sandbox.address(0)])
        .replace_if_wiped();
    let error = cluster.open(3, moved.clone()).await.unwrap_err().to_string();
    assert!(error.contains("belongs to replica 1") && error.contains("call add_voter"), "{error}");

    cluster.pod(0).add_voter(1, sandbox.address(3)).await.unwrap();
    assert_eq!(cluster.open(3, moved).await.unwrap().id(), 1);
}

/// Each founder asks the others whether they know it, while they ask too.
#[tokio::test(start_paused = true)]
async fn founders_that_start_together_wait_for_no_timeout() {
    let cluster = Orchestrator::new(3);
    let open = |machine| cluster.open(machine, cluster.options(machine));
    let began = tokio::time::Instant::now();
    let _pods = tokio::try_join!(open(0), open(1), open(2)).unwrap();
    assert!(began.elapsed() < Duration::from_millis(100), "{:?}", began.elapsed());
}

#[tokio::test(start_paused = true)]
async fn founders_that_have_all_lost_their_volumes_wait_for_init() {
    let mut cluster = Orchestrator::new(3);
    assert!(cluster.settle().await);
    for machine in 0..3 {
        cluster.wipe(machine).await;
    }
    assert!(!cluster.settle().await);
    for machine in 0..3 {
        let obstacle = cluster.pod(machine).ready().await.unwrap_err().to_string();
        assert!(obstacle.contains("call synod::runtime::init"), "{obstacle}");
    }
    cluster.sandbox.init(2);
    assert!(cluster.settle().await);
    cluster.write_everywhere().await;
}

#[tokio::test(start_paused = true)]
async fn a_wiped_founder_waits_for_the_others_to_elect_a_leader() {
    let mut cluster = Orchestrator::new(3);
    assert!(cluster.settle().await);
    cluster.write_everywhere().await;
    cluster.wipe(0).await;
    cluster.sandbox.partition([1]);
    let heal = async {
        sleep(Duration::from_secs(12)).await;
        cluster.sandbox.heal();
    };
    let options = cluster.options(0).timeout(Duration::from_secs(30));
    let (replacement, ()) = tokio::join!(cluster.open(0, options), heal);
    assert_eq!(replacement.unwrap().id(), 3);
}
