//! Lessons on the stage.

use super::{Browser, Explorer};
use serde_json::json;

/// Presses Space until the lesson ends, and returns what is wrong after each press.
const FAULTS: &str = r#"(async () => {
    const faults = [];
    const all = (selector) => [...document.querySelectorAll(selector)];
    const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
    const stage = byId("network").getBoundingClientRect();
    if (stage.width * stage.height < innerWidth * innerHeight / 2) faults.push("the stage is small");
    for (let before; !/Step (\d+) of \1$/.test(before = byId("step-number").textContent);) {
        dispatchEvent(new KeyboardEvent("keydown", { key: " " }));
        while (byId("step-number").textContent === before) await sleep(5);
        const fault = (text) => faults.push(`${byId("step-number").textContent}: ${text}`);
        if (!document.querySelector("p#narration:not(.quiet)")) fault("no sentence");
        if (byId("step").scrollHeight > byId("step").clientHeight + 1) fault("the sentence is cut off");
        if (parseFloat(byId("network").style.fontSize) < 15) fault("the text is small");
        if (all(".node").some((node) => !node.querySelector(".blocks"))) fault("a process has no facts");
        const parts = all(".stage :is(.node, .message:not(.dot), .shared-ring, .timeline .interval)");
        const boxes = parts.map((part) => part.getBoundingClientRect());
        for (const [index, box] of boxes.entries()) {
            const isInside = box.left >= stage.left && box.right <= stage.right
                && box.top >= stage.top && box.bottom <= stage.bottom;
            if (!isInside) fault(`${parts[index].textContent} leaves the stage`);
            const inner = new DOMRect(box.x + 1, box.y + 1, box.width - 2, box.height - 2);
            const covers = boxes.slice(0, index).some((other) => overlap(inner, other));
            if (covers) fault(`${parts[index].textContent} covers something`);
        }
    }
    return faults;
})()"#;

fn start() -> (Explorer, Browser) {
    let explorer = Explorer::start("explore --addr 127.0.0.1:0");
    let browser = Browser::start();
    browser.set_width(1440);
    (explorer, browser)
}

fn open(explorer: &Explorer, browser: &Browser, lesson: &str) {
    browser.open(&format!("http://{}/lessons/{lesson}", explorer.address));
    browser.find("//*[@id='next']/button");
}

#[test]
fn every_press_brings_a_sentence_and_a_legible_picture() {
    let (explorer, browser) = start();
    browser.reduce_motion();
    let mut faults = Vec::new();
    for lesson in synod_models::lessons() {
        open(&explorer, &browser, lesson.name);
        let found: Vec<String> = serde_json::from_value(browser.evaluate(FAULTS)).expect("texts");
        faults.extend(found.iter().map(|fault| format!("{}: {fault}", lesson.name)));
    }
    assert!(faults.is_empty(), "{faults:#?}");
}

#[test]
fn a_press_replays_the_steps_up_to_its_sentence() {
    const RECORD: &str = "window.arrivals = [], new MutationObserver(() => {
        const label = document.querySelector('.stage .message.arrived');
        if (label?.getAnimations().length) arrivals.push(label.querySelector('b').textContent);
    }).observe(byId('network'), { childList: true })";
    let (explorer, browser) = start();
    open(&explorer, &browser, "raft-replication");
    browser.evaluate(RECORD);
    browser.press(' ');
    browser.expect("narration", "p0 is elected.");
    browser.expect("process-0", "no-op");
    let arrivals = json!(["PreVote", "PreVoteGranted", "RequestVote", "VoteGranted"]);
    assert_eq!(browser.evaluate("[...new Set(arrivals)]"), arrivals);

    browser.choose("explorer", "Back");
    browser.expect("step-number", "Step 0 of");
    // With the details, a press is one step.
    browser.choose("explorer", "Details");
    browser.choose("explorer", "Next");
    browser.expect("step-number", "Step 1 of");
}

#[test]
fn a_process_shows_its_facts_and_its_timer() {
    let (explorer, browser) = start();
    open(&explorer, &browser, "raft-failover?at=9");
    for text in ["leader", "term 1", "x=1", "Heartbeat"] {
        browser.expect("process-0", text);
    }
    browser.expect("process-1", "Election");
    assert_eq!(browser.evaluate("document.querySelectorAll('.timer-ring').length"), 3);
}

#[test]
fn the_handler_of_a_step_is_one_click_away() {
    let (explorer, browser) = start();
    for (lesson, code, other) in [
        ("raft-election?at=4", "fn on_request_vote", "fn on_pre_vote"),
        ("two-phase-commit?at=7", "Message::Vote", "Request::Vote"),
        ("two-phase-commit?at=3", "Request::Vote", "Message::Vote"),
        ("backup-tasks?at=4", "worker.rs", "coordinator.rs"),
        ("quorums-of-half?at=1", "The lesson runs it with a bug", "fn promise"),
    ] {
        open(&explorer, &browser, lesson);
        browser.choose("explorer", "Handler");
        browser.expect("handler", code);
        let shown = browser.text("//*[@id='handler']");
        assert!(shown.contains(code) && !shown.contains(other), "{lesson}: {shown}");
    }
    browser.choose("explorer", "Diagram");
    browser.find("//*[@id='show-diagram'][@aria-pressed='true']");
    assert_eq!(
        browser.evaluate("['handler', 'diagram'].map((id) => byId(id).checkVisibility())"),
        json!([false, true])
    );
}
