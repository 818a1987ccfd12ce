use super::*;
use std::assert_matches;
use synod::runtime::replica::{Engine, Upgrade};
use synod::runtime::scenario::Scenario;
use tokio::time::Instant;

async fn elapsed(app: &App) -> Duration {
    app.propose(Command::ReadClock).await.unwrap().elapsed.unwrap()
}

/// Returns the time from the call that grants a lease to the event of its expiry.
async fn lifetime(app: &App, seconds: u64) -> Duration {
    let mut watch = app.watch::<Event>(index(app).await).await.unwrap();
    let start = Instant::now();
    app.propose(grant(99, seconds)).await.unwrap();
    while watch.next().await.unwrap().1 != [Event::Down(99)] {}
    start.elapsed()
}

fn assert_just_after(time: Duration, seconds: u64) {
    assert!((secs(seconds)..secs(seconds) + Duration::from_millis(300)).contains(&time), "{time:?}");
}

#[tokio::test(start_paused = true)]
async fn a_timer_fires_on_time_wherever_it_is_set_and_however_long_the_cluster_was_idle() {
    for engine in [Engine::Raft, Engine::MultiPaxos] {
        let sandbox = Sandbox::new(3);
        let open = async |id| Replicated::open(Leases::default(), sandbox.options(id).engine(engine)).await.unwrap();
        let mut apps = vec![open(0).await, open(1).await, open(2).await];
        let (leader, follower) = roles(&apps).await;
        for id in [follower, leader, follower] {
            assert_just_after(lifetime(&apps[id], 10).await, 10);
            sleep(secs(30)).await;
        }
        sandbox.crash(&apps[follower]).await;
        apps[follower] = open(follower).await;
        assert_just_after(lifetime(&apps[follower], 10).await, 10);
    }
}

#[tokio::test(start_paused = true)]
async fn timers_are_replaced_and_cancelled_and_fire_in_order_with_indices_of_their_own() {
    let (_site, apps) = Site::found(|options| options).await;
    let mut applied = apps[1].applied();
    for command in [grant(1, 5), grant(2, 5), Command::Grant(vec![4, 3], secs(6)), grant(1, 8), Command::Revoke(2)] {
        apps[0].propose(command).await.unwrap();
    }
    sleep(secs(7)).await;
    assert_eq!(live(&apps[0]).await, [1]);
    sleep(secs(2)).await;
    let mut fired = Vec::new();
    while let Ok(Some(entry)) = timeout(secs(1), applied.next()).await {
        let entry = entry.unwrap();
        if let Command::Expire(lease) = entry.command {
            fired.push((entry.index, vec![Event::Down(lease)]));
        }
    }
    assert_eq!(Vec::from_iter(fired.iter().map(|(_, events)| events[0].clone())), [3, 4, 1].map(Event::Down));
    assert!(fired.is_sorted_by(|first, second| first.0 < second.0));
    assert!(state(&apps[2]).await.history.ends_with(&fired));
}

#[tokio::test(start_paused = true)]
async fn an_outage_expires_no_lease() {
    for engine in [Engine::Raft, Engine::MultiPaxos] {
        for is_partition in [false, true] {
            let sandbox = Sandbox::new(3);
            let open =
                async |id| Replicated::open(Leases::default(), sandbox.options(id).engine(engine)).await.unwrap();
            let mut apps = vec![open(0).await, open(1).await, open(2).await];
            let (leader, follower) = roles(&apps).await;
            apps[leader].propose(grant(1, 10)).await.unwrap();
            let before = elapsed(&apps[leader]).await;
            sandbox.crash(&apps[follower]).await;
            let third = 3 - leader - follower;
            if is_partition {
                sandbox.partition([third]);
            } else {
                sandbox.crash(&apps[third]).await;
            }
            sleep(secs(30)).await;
            sandbox.heal();
            apps[follower] = open(follower).await;
            ready(&apps[follower]).await;
            assert!(elapsed(&apps[follower]).await - before < secs(3));
            assert_eq!(live(&apps[leader]).await, [1]);
            sleep(secs(11)).await;
            assert!(live(&apps[leader]).await.is_empty());
        }
    }
}

#[tokio::test(start_paused = true)]
async fn no_date_affects_a_timer_and_a_restore_can_set_the_date_back() {
    let (site, apps) = Site::found(|options| options).await;
    let sandbox = &site.sandbox;
    apps[0].propose(grant(1, 100)).await.unwrap();
    (0..3).for_each(|machine| sandbox.set_date(machine, sandbox.date(machine) + YEAR));
    sleep(secs(10)).await;
    assert!(apps[0].propose(Command::Nothing).await.unwrap().date > sandbox.date(3) + YEAR / 2);
    (0..3).for_each(|machine| sandbox.set_date(machine, sandbox.date(machine) - YEAR));
    assert_just_after(lifetime(&apps[0], 10).await, 10);
    assert_eq!(live(&apps[0]).await, [1]);

    let directory = tempfile::tempdir().unwrap();
    let backup = directory.path().join("backup");
    apps[0].backup(&backup).await.unwrap();
    shut_down(&apps).await;
    let kept = site.restore(3, &backup).await;
    assert!(kept.propose(Command::Nothing).await.unwrap().date > sandbox.date(3) + YEAR / 2);

    sandbox.init(4);
    let open = || site.open(4, Leases::default(), site.options(4, &[4]).restore_resetting_time(&backup));
    for _ in 0..2 {
        let app = open().await.unwrap();
        assert_eq!(live(&app).await, [1]);
        let date = app.propose(Command::Nothing).await.unwrap().date;
        assert!(sandbox.date(4).duration_since(date).unwrap() < secs(1));
        sandbox.crash(&app).await;
    }
    let app = open().await.unwrap();
    sleep(secs(85)).await;
    for app in [kept, app] {
        assert_eq!(state(&app).await.expiries.iter().filter(|(lease, _)| *lease == 1).count(), 1);
    }
}

#[tokio::test(start_paused = true)]
async fn founders_that_disagree_about_resetting_the_time_do_not_serve() {
    let (site, apps) = Site::found(|options| options).await;
    let directory = tempfile::tempdir().unwrap();
    let backup = directory.path().join("backup");
    apps[0].propose(Command::Nothing).await.unwrap();
    apps[0].backup(&backup).await.unwrap();
    shut_down(&apps).await;
    site.sandbox.init(3);
    let options = |machine| site.options(machine, &[3, 4]);
    let first = site.open(3, Leases::default(), options(3).restore_resetting_time(&backup)).await.unwrap();
    let second = site.open(4, Leases::default(), options(4).restore(&backup)).await.unwrap();
    assert!(first.ready().await.is_err());

    _ = second.shutdown().await;
    let second = site.open(4, Leases::default(), options(4).restore_resetting_time(&backup)).await.unwrap();
    ready(&second).await;
}

#[tokio::test(start_paused = true)]
async fn a_timer_fires_although_no_process_runs_for_as_long() {
    let site = Site::new(|options| options);
    let mut app = site.start(0, &[0]).await;
    app.propose(grant(1, 20)).await.unwrap();
    let mut runs = 0;
    while live(&app).await == [1] {
        sleep(secs(5)).await;
        site.sandbox.crash(&app).await;
        sleep(secs(60)).await;
        app = site.start(0, &[0]).await;
        runs += 1;
        assert!(runs <= 10, "each run must count for at least half of its time");
    }
    assert!(runs >= 4, "the time between the runs must not count");
}

#[tokio::test(start_paused = true)]
async fn pending_timers_add_few_entries_and_all_fire_together() {
    let site = Site::new(|options| options);
    let app = site.start(0, &[0]).await;
    app.propose(Command::Nothing).await.unwrap();
    sleep(secs(70)).await;
    assert_eq!(index(&app).await, 1, "a machine that uses no clock gets no entries for it");

    app.propose(Command::Grant(Vec::from_iter(0..3000), secs(500))).await.unwrap();
    sleep(secs(250)).await;
    assert_eq!(index(&app).await, 2 + 1 + 4, "the clock is recorded at once, and then each minute");
    sleep(secs(251)).await;
    assert_eq!(state(&app).await.expiries.len(), 3000);
    let last = index(&app).await;
    sleep(secs(130)).await;
    assert_eq!(index(&app).await, last);
}

#[derive(Default, Serialize, Deserialize)]
struct Words(Vec<String>);

/// Its commands are those of the release after [`Numbers`].
impl MemoryStateMachine for Words {
    type Command = (String, bool);
    type Output = ();
    type Query = ();
    type Answer = ();

    fn apply_with(&mut self, context: &Context, (word, is_delayed): (String, bool)) {
        if is_delayed {
            context.schedule::<Self>(&word, secs(20), (word.clone(), false)).unwrap();
        } else {
            context.emit(word.clone());
            self.0.push(word);
        }
    }

    fn query(&self, (): ()) {}
}

#[derive(Default, Serialize, Deserialize)]
struct Numbers(Vec<String>);

impl MemoryStateMachine for Numbers {
    type Command = (u64, bool);
    type Output = ();
    type Query = ();
    type Answer = ();

    fn apply_with(&mut self, context: &Context, (number, is_delayed): (u64, bool)) {
        if is_delayed {
            context.schedule::<Self>(&number.to_string(), secs(20), (number, false)).unwrap();
        } else {
            context.emit(number);
            self.0.push(number.to_string());
        }
    }

    fn query(&self, (): ()) {}
}

fn to_words() -> Upgrade {
    Upgrade::to(1).commands(
        |(number, is_delayed): (u64, bool)| (number.to_string(), is_delayed),
        |(word, is_delayed): (String, bool)| Some((word.parse().ok()?, is_delayed)),
    )
}

#[tokio::test(start_paused = true)]
async fn an_upgrade_converts_pending_timers_and_reports_events_that_it_cannot_read() {
    let sandbox = Sandbox::new(1);
    let old = Replicated::open(Numbers::default(), sandbox.options(0)).await.unwrap();
    old.propose((1, false)).await.unwrap();
    old.propose((2, true)).await.unwrap();
    let directory = tempfile::tempdir().unwrap();
    let backup = directory.path().join("backup");
    old.backup(&backup).await.unwrap();
    old.shutdown().await.unwrap();

    // A backup has no log, whose commands would be refused first.
    let undeclared = Sandbox::new(1).options(0).upgrade(Upgrade::to(1)).restore(&backup);
    let error = Replicated::open(Words::default(), undeclared).await.unwrap_err().to_string();
    assert!(error.contains("in the timer \"2\""), "{error}");

    let new = Replicated::open(Words::default(), sandbox.options(0).upgrade(to_words())).await.unwrap();
    assert_matches!(new.watch::<String>(0).await.unwrap().next().await, Err(Error::EventsGone));
    assert_eq!(new.watch::<String>(1).await.unwrap().next().await.unwrap().1, ["2"]);
    assert_eq!(new.read_with(|words| words.0.clone()).await.unwrap().1, ["1", "2"]);
}

/// The machine itself asserts that each timer fires once.
#[tokio::test(start_paused = true)]
async fn a_machine_with_timers_and_events_passes_the_simulation() {
    let command = |number: u64| match number % 4 {
        0 => Command::Revoke((number % 7) as u32),
        _ => grant((number % 7) as u32, number % 3),
    };
    Scenario::in_memory(Leases::default, command).check(0..2).await;
}
