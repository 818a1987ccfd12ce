//! The replicated time and idempotency keys.

use serde::{Deserialize, Serialize};
use std::path::Path;
use std::time::{Duration, SystemTime, UNIX_EPOCH};
use synod::runtime::Encoding;
use synod::runtime::replica::{
    Context, DiskStateMachine, Engine, Error, MachineError, MemoryStateMachine, Options, Outcome, OutputCodec, Replica,
    Replicated, Sandbox, Upgrade,
};
use tokio::time::{Instant, sleep};

const SECOND: Duration = Duration::from_secs(1);
const YEAR: Duration = Duration::from_secs(365 * 86_400);

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Job {
    index: u64,
    time: SystemTime,
    text: String,
}

/// Records each command with its context.
#[derive(Default, Serialize, Deserialize)]
struct Jobs(Vec<Job>);

impl Jobs {
    fn add(&mut self, context: &Context, text: String) -> Job {
        let job = Job { index: context.index(), time: context.time(), text };
        self.0.push(job.clone());
        job
    }
}

impl MemoryStateMachine for Jobs {
    type Command = String;
    type Output = Job;
    type Query = ();
    type Answer = Vec<Job>;

    const OUTPUTS: OutputCodec<Job> = OutputCodec::serde();

    fn apply_with(&mut self, context: &Context, text: String) -> Job {
        self.add(context, text)
    }

    fn query(&self, (): ()) -> Vec<Job> {
        self.0.clone()
    }
}

/// It loses its state at each start, so it serves only where the log or a peer has all of it.
impl DiskStateMachine for Jobs {
    type Command = String;
    type Output = Vec<Job>;
    type Part = Job;

    fn applied(&self) -> Result<u64, MachineError> {
        Ok(self.0.len() as u64)
    }

    fn apply_with(&mut self, context: &Context, text: String) -> Result<Vec<Job>, MachineError> {
        Ok(vec![self.add(context, text)])
    }

    fn flush(&mut self) -> Result<(), MachineError> {
        Ok(())
    }

    fn read(&self, _: String) -> Result<Vec<Job>, MachineError> {
        Ok(self.0.clone())
    }

    fn snapshot(&self) -> Result<Box<dyn Iterator<Item = Result<Job, MachineError>>>, MachineError> {
        Ok(Box::new(self.0.clone().into_iter().map(Ok)))
    }

    fn restore(&mut self, _: u64, parts: impl Iterator<Item = Result<Job, MachineError>>) -> Result<(), MachineError> {
        self.0 = parts.collect::<Result<_, _>>()?;
        Ok(())
    }
}

/// The next release, whose commands and outputs have other types.
#[derive(Default, Serialize, Deserialize)]
struct Next {
    jobs: Jobs,
}

impl MemoryStateMachine for Next {
    type Command = (String, u8);
    type Output = String;
    type Query = ();
    type Answer = Vec<Job>;

    const OUTPUTS: OutputCodec<String> = OutputCodec::serde();

    fn apply_with(&mut self, context: &Context, (text, _): (String, u8)) -> String {
        self.jobs.add(context, text).text
    }

    fn query(&self, (): ()) -> Vec<Job> {
        self.jobs.0.clone()
    }
}

/// It declares no outputs.
#[derive(Serialize, Deserialize)]
struct Undeclared;

impl MemoryStateMachine for Undeclared {
    type Command = ();
    type Output = SystemTime;
    type Query = ();
    type Answer = ();

    fn apply_with(&mut self, context: &Context, (): ()) -> SystemTime {
        context.time()
    }

    fn query(&self, (): ()) {}
}

async fn open(options: Options) -> Replicated<Jobs> {
    Replicated::open(Jobs::default(), options).await.unwrap()
}

async fn three(options: impl Fn(usize) -> Options) -> [Replicated<Jobs>; 3] {
    [open(options(0)).await, open(options(1)).await, open(options(2)).await]
}

async fn texts(replica: &Replicated<Jobs>) -> Vec<String> {
    replica.read(()).await.unwrap().into_iter().map(|job| job.text).collect()
}

/// Makes the log drop its earlier entries, if it has 4 KiB.
async fn fill<O>(replica: &Replica<String, O>) {
    for _ in 0..150 {
        replica.propose("filler".into()).await.unwrap();
    }
}

#[track_caller]
fn assert_just_before(time: SystemTime, date: SystemTime) {
    let lag = date.duration_since(time);
    assert!(lag.as_ref().is_ok_and(|lag| *lag < SECOND), "{lag:?}");
}

fn format_of(file: &Path) -> u64 {
    let bytes = std::fs::read(file).unwrap();
    let mut values = serde_json::Deserializer::from_slice(&bytes["synod state\n".len() + 8..]).into_iter();
    let header: serde_json::Value = values.next().unwrap().unwrap();
    header["format"].as_u64().unwrap()
}

#[tokio::test(start_paused = true)]
async fn the_time_and_the_keys_survive_a_replay_a_snapshot_and_a_transfer() {
    for (engine, encoding) in [(Engine::Raft, Encoding::Postcard), (Engine::MultiPaxos, Encoding::Cbor)] {
        let sandbox = Sandbox::new(3);
        let options = |id| sandbox.options(id).engine(engine).encoding(encoding).log_bytes(4096);
        let first = open(options(0)).await;
        let mut second = open(options(1)).await;
        let job = first.propose_with_key("a", "invoice".into()).await.unwrap();
        assert_just_before(job.time, sandbox.date(0));
        fill(&first).await;
        sandbox.crash(&second).await;
        sleep(60 * SECOND).await;
        second = open(options(1)).await;
        assert_eq!(second.propose_with_key("a", "replayed".into()).await.unwrap(), job);
        second.shutdown().await.unwrap();
        second = open(options(1)).await;
        let late = open(options(2)).await;
        for replica in [&late, &second, &first] {
            assert_eq!(replica.propose_with_key("a", "other".into()).await.unwrap(), job);
        }
        assert_just_before(late.propose("last".into()).await.unwrap().time, sandbox.date(0));
        let jobs = first.read(()).await.unwrap();
        assert!(jobs.len() == 152 && jobs.is_sorted_by_key(|job| job.time));
        sleep(20 * SECOND).await;
        for replica in [&second, &late] {
            assert_eq!(replica.read(()).await.unwrap(), jobs);
            assert!(replica.status().borrow().state_differs.is_empty());
        }
    }
}

#[tokio::test(start_paused = true)]
async fn concurrent_attempts_get_one_output_and_a_stream_shows_one_command() {
    let sandbox = Sandbox::new(3);
    let replicas = three(|id| sandbox.options(id)).await;
    let mut stream = replicas[0].applied();
    let attempt = |id: usize| replicas[id].propose_with_key("a", id.to_string());
    let (first, second, third) = tokio::try_join!(attempt(0), attempt(1), attempt(2)).unwrap();
    assert!(first == second && second == third);
    let next = replicas[0].propose_with_key("b", "next".into()).await.unwrap();
    for job in [first, next] {
        let entry = stream.next().await.unwrap().unwrap();
        assert_eq!((entry.index, entry.command), (job.index, job.text));
    }
}

#[tokio::test(start_paused = true)]
async fn one_wrong_clock_moves_neither_the_time_nor_the_keys() {
    for (wrong, is_ahead) in [(0, true), (1, true), (2, true), (0, false), (1, false), (2, false)] {
        let sandbox = Sandbox::new(3);
        let right = sandbox.date(wrong);
        sandbox.set_date(wrong, if is_ahead { right + YEAR } else { right - YEAR });
        let replicas = three(|id| sandbox.options(id)).await;
        let job = replicas[wrong].propose_with_key("a", "invoice".into()).await.unwrap();
        let other = (wrong + 1) % 3;
        assert_just_before(job.time, sandbox.date(other));
        // The last reading of a replica that is down still counts.
        sandbox.crash(&replicas[(wrong + 2) % 3]).await;
        sleep(30 * SECOND).await;
        for id in [wrong, other] {
            assert_just_before(replicas[id].propose("mail".into()).await.unwrap().time, sandbox.date(other));
            assert_eq!(replicas[id].propose_with_key("a", "again".into()).await.unwrap(), job);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_restore_and_a_recovery_keep_the_keys_and_the_time_although_the_clock_is_behind() {
    for encoding in [Encoding::Postcard, Encoding::Cbor] {
        let sandbox = Sandbox::new(1);
        let directory = tempfile::tempdir().unwrap();
        let backup = directory.path().join("backup");
        let old = open(sandbox.options(0).encoding(encoding)).await;
        let job = old.propose_with_key("a", "invoice".into()).await.unwrap();
        old.backup(&backup).await.unwrap();
        assert_eq!(format_of(&backup), 4);
        sandbox.crash(&old).await;
        let options = |machine| Options::new(sandbox.directory(machine), 0, [sandbox.address(machine)]);
        let restored = options(1).restore(&backup);
        let recovered = options(2).recover_with_data_loss(sandbox.directory(0));
        for (machine, options) in [(1, restored), (2, recovered)] {
            sandbox.init(machine);
            sandbox.set_date(machine, job.time - YEAR);
            let new = sandbox.run(machine, open(options.encoding(encoding))).await;
            assert_eq!(new.propose("mail".into()).await.unwrap().time, job.time);
            assert_eq!(new.propose_with_key("a", "again".into()).await.unwrap(), job);
            new.shutdown().await.unwrap();
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_machine_on_disk_gets_the_time_also_after_a_transfer_and_a_restore_but_no_keys() {
    let sandbox = Sandbox::new(3);
    let open = async |options| Replica::open_on_disk(Jobs::default(), options).await.unwrap();
    let options = |id| sandbox.options(id).encoding(Encoding::Postcard).log_bytes(4096);
    let first = open(options(0)).await;
    let _second = open(options(1)).await;
    assert_just_before(first.propose("invoice".into()).await.unwrap()[0].time, sandbox.date(0));
    fill(&first).await;
    let late = open(options(2)).await;
    let jobs = late.read(String::new()).await.unwrap();
    assert_eq!(jobs, first.read(String::new()).await.unwrap());
    let refusal = late.propose_with_key("a", "mail".into()).await.unwrap_err();
    assert!(refusal.to_string().contains("propose_once") && refusal.outcome() == Outcome::NotApplied);

    let directory = tempfile::tempdir().unwrap();
    let backup = directory.path().join("backup");
    late.backup(&backup).await.unwrap();
    let elsewhere = Sandbox::new(1);
    elsewhere.set_date(0, UNIX_EPOCH);
    let restored = open(elsewhere.options(0).restore(backup)).await;
    assert_eq!(restored.propose("mail".into()).await.unwrap()[0].time, jobs.last().unwrap().time);
}

#[tokio::test(start_paused = true)]
async fn a_key_has_the_retention_of_its_first_proposer_and_is_a_new_request_afterwards() {
    let sandbox = Sandbox::new(3);
    let replicas = three(|id| sandbox.options(id).key_retention([60, 1, 3600][id] * SECOND)).await;
    let job = replicas[0].propose_with_key("a", "first".into()).await.unwrap();
    sleep(55 * SECOND).await;
    assert_eq!(replicas[1].propose_with_key("a", "early".into()).await.unwrap(), job);
    sleep(10 * SECOND).await;
    assert_eq!(replicas[2].propose_with_key("a", "late".into()).await.unwrap().text, "late");
    for replica in &replicas {
        assert_eq!(texts(replica).await, ["first", "late"]);
    }
}

#[tokio::test(start_paused = true)]
async fn at_the_limit_new_keys_are_refused_until_old_ones_expire() {
    let replica = open(Sandbox::new(1).options(0).key_bytes(2000).key_retention(60 * SECOND)).await;
    let large = "x".repeat(1000);
    let job = replica.propose_with_key("a", large.clone()).await.unwrap();
    replica.propose_with_key("b", large.clone()).await.unwrap();
    let error = replica.propose_with_key("c", "refused".into()).await.unwrap_err();
    assert!(matches!(error, Error::TooManyKeys) && error.outcome() == Outcome::NotApplied, "{error}");
    assert_eq!(replica.propose_with_key("a", "again".into()).await.unwrap(), job);
    sleep(SECOND).await;
    let full = replica.status().borrow().clone();
    assert!((2100..2300).contains(&full.key_bytes) && full.key_limit_bytes == 2000, "{full:?}");
    sleep(63 * SECOND).await;
    assert_eq!(replica.status().borrow().key_bytes, 0);
    replica.propose_with_key("c", "accepted".into()).await.unwrap();
    assert_eq!(texts(&replica).await, [&large, &large, "accepted"]);
    for key in [String::new(), "k".repeat(1025)] {
        assert!(matches!(replica.propose_with_key(key, "invalid".into()).await, Err(Error::Invalid(_))));
    }
}

#[tokio::test(start_paused = true)]
async fn replicas_with_different_limits_keep_the_same_keys() {
    let sandbox = Sandbox::new(3);
    let replicas = three(|id| if id == 0 { sandbox.options(id).key_bytes(1) } else { sandbox.options(id) }).await;
    replicas[0].propose_with_key("a", "first".into()).await.unwrap();
    assert!(matches!(replicas[0].propose_with_key("b", "refused".into()).await, Err(Error::TooManyKeys)));
    let job = replicas[1].propose_with_key("b", "second".into()).await.unwrap();
    assert_eq!(replicas[0].propose_with_key("b", "again".into()).await.unwrap(), job);
    sleep(SECOND).await;
    let bytes = replicas[0].status().borrow().key_bytes;
    // The default of a simulated machine does not depend on the real one.
    for (replica, limit) in replicas.iter().zip([1, 1 << 30, 1 << 30]) {
        assert_eq!(texts(replica).await, ["first", "second"]);
        let status = replica.status().borrow().clone();
        assert_eq!((status.key_bytes, status.key_limit_bytes), (bytes, limit));
    }
}

#[tokio::test(start_paused = true)]
async fn no_jump_of_the_date_on_a_majority_shortens_or_extends_a_retention() {
    for (jumping, is_ahead) in [(2, true), (3, true), (2, false), (3, false)] {
        let sandbox = Sandbox::new(3);
        let replicas = three(|id| sandbox.options(id).key_retention(60 * SECOND)).await;
        let job = replicas[0].propose_with_key("a", "first".into()).await.unwrap();
        for id in 0..jumping {
            sandbox.set_date(id, if is_ahead { sandbox.date(id) + YEAR } else { sandbox.date(id) - YEAR });
        }
        sleep(58 * SECOND).await;
        let other = replicas[1].propose("other".into()).await.unwrap();
        assert_eq!(other.time > job.time + YEAR, is_ahead);
        assert_eq!(replicas[2].propose_with_key("a", "early".into()).await.unwrap(), job);
        sleep(10 * SECOND).await;
        assert_eq!(replicas[2].propose_with_key("a", "late".into()).await.unwrap().text, "late");
    }
}

#[tokio::test(start_paused = true)]
async fn aging_keys_carry_no_wrong_date_into_the_time_and_expired_ones_leave_the_log_idle() {
    let sandbox = Sandbox::new(1);
    let replica = open(sandbox.options(0).key_retention(10 * SECOND)).await;
    replica.propose_with_key("a", "first".into()).await.unwrap();
    sandbox.set_date(0, sandbox.date(0) + YEAR);
    sleep(20 * SECOND).await;
    sandbox.set_date(0, sandbox.date(0) - YEAR);
    let job = replica.propose("second".into()).await.unwrap();
    assert_just_before(job.time, sandbox.date(0));
    sleep(60 * SECOND).await;
    assert_eq!(replica.propose("third".into()).await.unwrap().index, job.index + 1);
}

#[tokio::test(start_paused = true)]
async fn a_key_lasts_for_its_retention_and_then_expires_despite_frequent_faults() {
    for fault in ["transfer", "partition", "crash of the leader", "crash of all", "shutdown of all"] {
        let sandbox = Sandbox::new(3);
        let options = |id| sandbox.options(id).key_retention(30 * SECOND);
        let mut replicas = three(options).await;
        replicas[0].ready().await.unwrap();
        let start = Instant::now();
        let job = replicas[0].propose_with_key("a", "first".into()).await.unwrap();
        while !replicas[0].propose_with_key("a", "again".into()).await.is_ok_and(|output| output != job) {
            assert!(start.elapsed() < 300 * SECOND, "the key does not expire with each {fault}");
            sleep(SECOND).await;
            let Some(leader) = replicas[0].leader() else { continue };
            match fault {
                "transfer" => _ = replicas[leader].transfer_leadership((leader + 1) % 3).await,
                "partition" => {
                    sandbox.partition([leader]);
                    sleep(3 * SECOND).await;
                    sandbox.heal();
                }
                "crash of the leader" => {
                    sandbox.crash(&replicas[leader]).await;
                    replicas[leader] = open(options(leader)).await;
                }
                _ => {
                    for replica in &replicas {
                        match fault {
                            "crash of all" => sandbox.crash(replica).await,
                            _ => replica.shutdown().await.unwrap(),
                        }
                    }
                    replicas = three(options).await;
                }
            }
        }
        assert!(start.elapsed() >= 30 * SECOND, "each {fault} shortens the retention to {:?}", start.elapsed());
    }
}

#[tokio::test(start_paused = true)]
async fn a_restored_key_has_the_rest_of_its_retention_whatever_the_date_is() {
    let directory = tempfile::tempdir().unwrap();
    let backup = directory.path().join("backup");
    let old = open(Sandbox::new(1).options(0).key_retention(60 * SECOND)).await;
    let job = old.propose_with_key("a", "first".into()).await.unwrap();
    sleep(30 * SECOND).await;
    old.backup(&backup).await.unwrap();

    let sandbox = Sandbox::new(1);
    sandbox.set_date(0, job.time + YEAR);
    let new = open(sandbox.options(0).restore(&backup)).await;
    sleep(28 * SECOND).await;
    assert_eq!(new.propose_with_key("a", "early".into()).await.unwrap(), job);
    sleep(10 * SECOND).await;
    assert_eq!(new.propose_with_key("a", "late".into()).await.unwrap().text, "late");
}

#[tokio::test(start_paused = true)]
async fn a_retry_across_an_upgrade_gets_the_converted_output_and_is_never_applied() {
    for converts in [true, false] {
        let sandbox = Sandbox::new(3);
        let mut upgrade = Upgrade::to(1)
            .commands(|text: String| (text, 0_u8), |(text, _)| Some(text))
            .snapshots(|jobs: Jobs| Next { jobs });
        if converts {
            upgrade = upgrade.outputs(|job: Job| job.text);
        }
        let old = three(|id| sandbox.options(id)).await;
        old[0].propose_with_key("a", "before".into()).await.unwrap();
        let mut new = Vec::new();
        for (id, replica) in old.iter().enumerate() {
            replica.read(()).await.unwrap();
            replica.shutdown().await.unwrap();
            new.push(Replicated::open(Next::default(), sandbox.options(id).upgrade(upgrade.clone())).await.unwrap());
            if id == 0 {
                new[0].propose_with_key("b", ("on trial".into(), 1)).await.unwrap();
                assert_eq!(old[1].propose_with_key("b", "again".into()).await.unwrap().text, "on trial");
            }
        }
        sleep(30 * SECOND).await;
        for replica in &new {
            assert_eq!(replica.status().borrow().version, 1);
            for (key, text) in [("a", "before"), ("b", "on trial")] {
                match replica.propose_with_key(key, ("again".into(), 1)).await {
                    Ok(output) => assert!(converts && output == text, "{output}"),
                    Err(error) => assert!(!converts && matches!(error, Error::OutputLost), "{error}"),
                }
            }
            assert_eq!(replica.read(()).await.unwrap().len(), 2);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_machine_needs_a_declaration_for_keys_and_none_for_the_time() {
    let sandbox = Sandbox::new(1);
    let replica = Replicated::open(Undeclared, sandbox.options(0)).await.unwrap();
    let refusal = replica.propose_with_key("a", ()).await.unwrap_err();
    assert!(refusal.to_string().contains("OutputCodec::serde()"), "{refusal}");
    for _ in 0..2 {
        sleep(60 * SECOND).await;
        let before = sandbox.date(0);
        let time = replica.propose(()).await.unwrap();
        assert!((before..=sandbox.date(0)).contains(&time), "{time:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_machine_in_memory_is_told_to_use_keys_instead_of_sessions() {
    let replica = open(Sandbox::new(1).options(0)).await;
    let mut stored = serde_json::from_str(r#"{"id": 1, "serial": 1}"#).unwrap();
    let retry = replica.propose_once(&mut stored, "refused".into()).await;
    for refusal in [replica.open_session().await.unwrap_err(), retry.unwrap_err()] {
        assert!(refusal.to_string().contains("propose_with_key") && refusal.outcome() == Outcome::NotApplied);
    }
    assert!(texts(&replica).await.is_empty());
}
