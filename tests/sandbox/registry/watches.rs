use super::*;
use std::assert_matches;
use std::sync::mpsc::channel;

#[tokio::test(start_paused = true)]
async fn a_watch_continues_from_a_read_with_all_events_of_each_command() {
    let (_site, apps) = Site::found(|options| options).await;
    apps[0].propose(grant(1, 1000)).await.unwrap();
    let (after, count) = apps[1].read_with(|leases| leases.live.len()).await.unwrap();
    assert_eq!(count, 1);

    let (first, _) = apps[0].propose_indexed(Command::Grant(vec![2, 3], secs(1000))).await.unwrap();
    apps[0].propose(Command::Nothing).await.unwrap();
    for _ in 0..2 {
        apps[2].propose_with_key("once", Command::Note("keyed".into())).await.unwrap();
    }
    for app in &apps {
        let seen = drain(&mut app.watch(after).await.unwrap()).await;
        assert_eq!(seen[0], (first, vec![Event::Up(2), Event::Up(3)]));
        assert_eq!(Vec::from_iter(seen[1..].iter().flat_map(|(_, events)| events)), [&Event::Note("keyed".into())]);
    }
}

/// The sandbox has no delays, so any time that passes is a wait for a timer.
#[tokio::test(start_paused = true)]
async fn no_watcher_waits_for_a_heartbeat() {
    let (_site, apps) = Site::found(|options| options).await;
    for app in &apps {
        let mut watch = app.watch::<Event>(index(app).await).await.unwrap();
        for writer in &apps {
            sleep(Duration::from_millis(37)).await;
            writer.propose(Command::Note("now".into())).await.unwrap();
            timeout(Duration::from_millis(5), watch.next()).await.expect("it must not wait").unwrap();
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_watch_resumes_after_a_crash_a_shutdown_and_a_lost_disk() {
    let (site, mut apps) = Site::found(|options| options).await;
    for lease in 0..4 {
        apps[0].propose(grant(lease, 1000)).await.unwrap();
    }
    let history = state(&apps[0]).await.history;
    site.sandbox.crash(&apps[0]).await;
    apps[0] = site.restart(0).await;
    ready(&apps[0]).await;
    apps[1].shutdown().await.unwrap();
    apps[1] = site.restart(1).await;
    ready(&apps[1]).await;
    apps[2].shutdown().await.unwrap();
    site.sandbox.wipe(2);
    apps[2] = site.restart(2).await;
    for app in &apps {
        assert_eq!(drain(&mut app.watch(history[0].0).await.unwrap()).await, history[1..]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_watcher_that_is_cut_off_is_told_and_then_misses_nothing_that_a_snapshot_covers() {
    let (site, apps) = Site::found(|options| options.log_bytes(4096)).await;
    let mut watch = apps[2].watch::<Event>(0).await.unwrap();
    site.sandbox.partition([2]);
    assert_matches!(timeout(secs(15), watch.next()).await, Ok(Err(Error::Unavailable(_))));
    for lease in 0..300 {
        apps[0].propose(grant(lease, 1000)).await.unwrap();
    }
    site.sandbox.heal();
    let mut applied = apps[2].applied();
    ready(&apps[2]).await;
    while timeout(secs(1), applied.next()).await.expect("the replica must have needed a snapshot").unwrap().is_ok() {}
    assert_eq!(drain(&mut watch).await, state(&apps[0]).await.history);
}

#[tokio::test(start_paused = true)]
async fn a_slow_watcher_holds_nothing_up_and_learns_that_events_are_gone() {
    let (_site, apps) = Site::found(|options| options.event_bytes(1000)).await;
    let mut slow = apps[0].watch::<Event>(0).await.unwrap();
    let mut prompt = apps[0].watch::<Event>(0).await.unwrap();
    for length in [10, 5000, 10, 10] {
        let (index, _) = apps[0].propose_indexed(Command::Note("x".repeat(length))).await.unwrap();
        assert_eq!(prompt.next().await.unwrap(), (index, vec![Event::Note("x".repeat(length))]));
    }
    for _ in 0..2 {
        assert_matches!(slow.next().await, Err(Error::EventsGone));
    }
    assert_matches!(apps[0].watch::<Event>(1).await, Err(Error::EventsGone));
    assert_eq!(drain(&mut apps[0].watch(2).await.unwrap()).await.len(), 2);
}

#[tokio::test(start_paused = true)]
async fn no_event_is_skipped_silently() {
    let (_site, apps) = Site::found(|options| options).await;
    assert_matches!(apps[0].watch::<Event>(7).await, Err(Error::EventsGone));

    apps[0].propose(Command::Note("text".into())).await.unwrap();
    assert_matches!(apps[0].watch::<u64>(0).await.unwrap().next().await, Err(Error::Invalid(_)));

    let mut watch = apps[0].watch::<Event>(1).await.unwrap();
    apps[0].propose(Command::Unencodable).await.unwrap();
    assert_matches!(watch.next().await, Err(Error::EventsGone));

    let mut watch = apps[0].watch::<Event>(index(&apps[0]).await).await.unwrap();
    apps[0].propose(Command::Note("last".into())).await.unwrap();
    apps[0].shutdown().await.unwrap();
    assert_eq!(watch.next().await.unwrap().1, [Event::Note("last".into())]);
    assert_matches!(watch.next().await, Err(Error::Node(_)));
}

/// Keys and timers make a restored cluster take indices before its first command.
#[tokio::test(start_paused = true)]
async fn a_restored_cluster_refuses_the_indices_of_the_former_one() {
    for has_clocks in [false, true] {
        let (site, apps) = Site::found(|options| options).await;
        let directory = tempfile::tempdir().unwrap();
        let backup = directory.path().join("backup");
        apps[0].propose(Command::Note("early".into())).await.unwrap();
        if has_clocks {
            apps[0].propose_with_key("key", grant(1, 1000)).await.unwrap();
        }
        apps[0].propose(Command::Note("saved".into())).await.unwrap();
        let saved = apps[0].backup(&backup).await.unwrap();
        apps[0].propose(Command::Note("lost".into())).await.unwrap();
        shut_down(&apps).await;

        let app = site.restore(3, &backup).await;
        let mut watch = app.watch::<Event>(index(&app).await).await.unwrap();
        for _ in 0..2 {
            sleep(secs(5)).await;
            for former in [1, saved + 1, saved + 2] {
                assert_matches!(app.watch::<Event>(former).await, Err(Error::EventsGone), "{former}");
            }
            app.watch::<Event>(index(&app).await).await.unwrap();
            let (index, _) = app.propose_indexed(Command::Note("new".into())).await.unwrap();
            assert_eq!(watch.next().await.unwrap(), (index, vec![Event::Note("new".into())]));
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_local_field_survives_a_restart_and_a_transfer() {
    let (site, apps) = Site::found(|options| options.log_bytes(4096)).await;
    apps[2].propose(Command::Nothing).await.unwrap();
    apps[2].shutdown().await.unwrap();
    let (sender, indices) = channel();
    let initial = Leases { local: Some(sender), ..Leases::default() };
    site.sandbox.partition([2]);
    let app = site.open(2, initial, site.options(2, &[0, 1, 2])).await.unwrap();
    for _ in 0..300 {
        apps[0].propose(Command::Nothing).await.unwrap();
    }
    site.sandbox.heal();
    ready(&app).await;
    let (index, _) = app.propose_indexed(Command::Nothing).await.unwrap();
    let indices = Vec::from_iter(indices.try_iter());
    assert!(indices.len() < 300, "the replica must have needed a snapshot");
    assert_eq!(indices.last(), Some(&index));
    app.shutdown().await.unwrap();
}
