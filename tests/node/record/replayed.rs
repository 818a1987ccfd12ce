//! Replay with the same actor matches the recording. Otherwise, it reports the first difference.

use super::*;
use synod::runtime::node::Error;

#[tokio::test]
async fn recordings_of_three_nodes_replay_without_a_difference() {
    for (fate, crashed) in [(Fate::Lost, "lost"), (Fate::KeptAllTheSame, "kept")] {
        let directory = tempfile::tempdir().unwrap();
        three_with_a_crash(fate, directory.path()).await;
        let (replayed, _) = all_replayed(directory.path());
        for (node, lives) in [(0, 1), (1, 2), (2, 1)] {
            let Replayed { node: id, lives: judged, unjudged, difference, steps, .. } = &replayed[node];
            assert_eq!((*id, *judged, *unjudged, difference), (node, lives, 0, &None), "{crashed}");
            assert!(*steps > 5, "{steps} steps of node {node}");
        }
    }
}

/// Tampers with one line at a time.
#[tokio::test]
async fn the_first_difference_is_named() {
    let directory = tempfile::tempdir().unwrap();
    three_with_a_crash(Fate::Lost, directory.path()).await;
    let (file, before) = lines(directory.path(), 0, 1);
    let told = before.iter().position(|line| line.contains(r#""told":["tea"]"#)).unwrap();
    let mut tampered = before.clone();
    tampered[told] = before[told].replace(r#""told":["tea"]"#, r#""told":["tee"]"#);
    rewrite(&file, &tampered);
    let difference = all_replayed(directory.path()).0[0].difference.clone().expect("it differs");
    assert_eq!((difference.place.file.clone(), difference.place.line), (file.clone(), told + 1));
    let said = difference.to_string();
    assert!(said.contains(r#"told[0]: recorded "tee", replayed "tea""#), "{said}");

    // The replay sends a message that the recording lacks.
    let sent = before.iter().position(|line| line.contains("\"sent\":[")).unwrap();
    let start = before[sent].find("\"sent\":[").unwrap();
    let end = before[sent].rfind("}]").unwrap();
    let mut tampered = before.clone();
    tampered[sent] = format!("{}\"changes\":[{}", &before[sent][..start], &before[sent][end + 1..]);
    rewrite(&file, &tampered);
    let difference = all_replayed(directory.path()).0[0].difference.clone().expect("it differs");
    assert_eq!((difference.place.line, difference.about.as_str()), (sent + 1, "sent[0]"));
    assert_eq!(difference.recorded, "nothing");
}

/// Simulates restoring an old backup or wiping the disk.
#[tokio::test]
async fn a_restart_that_lost_durable_state_is_a_difference() {
    let directory = tempfile::tempdir().unwrap();
    three_with_a_crash(Fate::Lost, directory.path()).await;
    let (file, mut lines) = lines(directory.path(), 1, 2);
    let (start, rest) = lines[1].split_once("\"storage\":").unwrap();
    let (_, rest) = rest.split_once(",\"out\"").unwrap();
    lines[1] = format!("{start}\"out\"{rest}");
    rewrite(&file, &lines);
    let difference = all_replayed(directory.path()).0[1].difference.clone().expect("it differs");
    assert_eq!((difference.place.line, difference.about.as_str()), (2, "the durable value"));
    assert_eq!(difference.recorded, "nothing");
    assert!(difference.came.starts_with("Acceptor"), "{difference}");
}

/// Timers, choices, messages, a process that is added, and restarts.
#[tokio::test]
async fn every_kind_of_event_is_recorded() {
    let directory = tempfile::tempdir().unwrap();
    let (wire, kept) = (Wire::new(), Kept::new());
    let node = puppet(&wire, &kept, directory.path()).await;
    node.request(vec![Do::Arm(1, 1, 2), Do::Arm(2, 60_000, 60_000), Do::Save(3), Do::Send(1, 4)]).await.unwrap();
    node.request(vec![Do::Choose(vec![1, 2, 3]), Do::Cancel(2), Do::Say(5)]).await.unwrap();
    wire.arrives(1, 17).await;
    node.peers().add(2, "three:1").unwrap();
    node.request(vec![Do::Send(2, 6)]).await.unwrap();
    let mut told = Vec::new();
    while told.len() < 4 {
        told.push(soon(node.indications().next()).await.unwrap());
    }
    assert!(told.contains(&Said::Fired(1)) && told.contains(&Said::Received(1, 17)), "{told:?}");
    node.shutdown().await.unwrap();
    let again = puppet(&Wire::new(), &kept, directory.path()).await;
    soon(again.indications().next()).await;
    again.shutdown().await.unwrap();

    let replayed = puppet_replayed(directory.path());
    assert_eq!((replayed.difference, replayed.lives), (None, 2));
    let (_, lines) = lines(directory.path(), 0, 1);
    for part in [
        r#""in":{"timer":"1"}"#,
        r#""in":{"choice":{"key":"one","#,
        r#""in":{"message":{"from":1,"incarnation":1,"number":0,"message":17}}"#,
        r#""in":{"request":"#,
        r#"{"admit":{"#,
        r#"{"commit":{"#,
        r#""sent":[{"to":1,"number":0,"message":4}]"#,
        r#""sent":[{"to":2,"number":1,"message":6}]"#,
        r#""saved":3"#,
    ] {
        assert!(lines.iter().any(|line| line.contains(part)), "{part} is nowhere in\n{}", lines.join("\n"));
    }
    assert!(lines.last().unwrap().starts_with(r#"{"end":"#));
    // The recorded value does not match its position in the choice.
    let (file, mut tampered) = (directory.path().join("node-0.life-1.part-0.ndjson"), lines);
    let choice = tampered.iter().position(|line| line.contains(r#""choice":"#)).unwrap();
    tampered[choice] = tampered[choice].replace("\"value\":\"", "\"value\":\"9");
    rewrite(&file, &tampered);
    let difference = puppet_replayed(directory.path()).difference.expect("it differs");
    assert_eq!((difference.place.line, difference.about.as_str()), (choice + 1, "the choice"));
}

/// The fatal input is the last line of the recording, and the replay fails on it too.
#[tokio::test]
async fn a_failure_is_recorded_with_its_input() {
    for fatal in [Do::Panic, Do::SendRequest] {
        let directory = tempfile::tempdir().unwrap();
        let kept = Kept::new();
        let node = puppet(&Wire::new(), &kept, directory.path()).await;
        node.request(vec![Do::Save(1)]).await.unwrap();
        assert!(node.request(vec![Do::Save(2), fatal.clone()]).await.is_err());
        until(|| !kept.is_open()).await;
        let (file, mut lines) = lines(directory.path(), 0, 1);
        let last = lines.last().unwrap().clone();
        assert!(last.contains(&format!("{fatal:?}")) && !last.contains("\"out\""), "{last}");
        assert_eq!(puppet_replayed(directory.path()).difference, None);
        *lines.last_mut().unwrap() =
            last.replace("}}}", "},\"out\":{\"saved\":2}}}").replace("]}}", "]},\"out\":{\"saved\":2}}}");
        rewrite(&file, &lines);
        let difference = puppet_replayed(directory.path()).difference.expect("it differs");
        assert_eq!((difference.place.line, difference.about.as_str()), (lines.len(), "the outcome"), "{difference}");
        *lines.last_mut().unwrap() = last.replace(&format!("{fatal:?}"), "Panic").replace("\"Panic\"", "{\"Say\":1}");
        rewrite(&file, &lines);
        let difference = puppet_replayed(directory.path()).difference.expect("it differs");
        assert_eq!((difference.recorded.as_str(), difference.came.as_str()), ("a failure", "success"));
    }
}

#[tokio::test]
async fn a_recording_is_never_overwritten_or_silently_skipped() {
    let directory = tempfile::tempdir().unwrap();
    let node = puppet(&Wire::new(), &Kept::new(), directory.path()).await;
    node.shutdown().await.unwrap();
    let again = || Node::builder(Puppet::default()).processes(2).transport(Wire::new()).store(Kept::new().store());
    let again_recorded = again().recorded_as("puppet").record_in(directory.path()).start().await;
    let Err(Error::Record(refused)) = again_recorded else {
        panic!("a store that was emptied gives the same life again")
    };
    assert!(refused.to_string().starts_with(&format!("{}: ", directory.path().display())), "{refused}");
    let unnamed = again().record_in(directory.path()).start().await.map(drop).unwrap_err();
    assert!(unnamed.to_string().starts_with("configuration, record.directory: "), "{unnamed}");
}
