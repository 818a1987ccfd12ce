//! End-to-end tests of the Explorer in a browser.
//!
//! `cargo test -p synod-cli --test clicks` needs chromium and chromedriver, so plain `cargo test` skips this target.

mod browser;
mod files;
mod play;
#[path = "../tool/explorer/process.rs"]
mod process;
mod puzzles;
mod site;
mod stage;

use browser::Browser;
use process::Explorer;
use serde_json::json;

#[test]
fn clicks_lead_to_a_counterexample() {
    let explorer = Explorer::start("explore --addr 127.0.0.1:0");
    let browser = Browser::start();
    browser.open(&format!("http://{}/", explorer.address));
    browser.click("//div[@id='eager']/a");
    browser.click("//li[@id='eager/no_uniform_agreement']//summary");
    browser.click("//li[@id='eager/no_uniform_agreement']//li[contains(., 'uniform agreement')]/a");

    // At the end of the run the only process that has delivered is stopped.
    browser.expect("step", "A shortest run that violates “uniform agreement”.");
    browser.expect("properties", "✗ uniform agreement");
    browser.expect("process-0", "stopped");

    // Navigate the run with keys and clicks, and then take a step of another run.
    browser.press('\u{e012}');
    browser.expect("step-number", "Step 1 of 2");
    browser.choose("next", "deliver p0 → p1");
    browser.expect("sentence", "p1 (member) receives");
    browser.choose("explorer", "Start");
    browser.expect("step-number", "Step 0 of 2");
    browser.click("//a[. = 'Index']");
    assert!(browser.text("//li[@id='eager/no_uniform_agreement']").contains("(expected)"));
}

#[test]
fn a_system_page_shows_the_verdict() {
    let explorer = Explorer::start("explore paxos/two_ballots --addr 127.0.0.1:0");
    let browser = Browser::start();
    browser.open(&format!("http://{}/", explorer.address));
    assert_eq!(browser.text("//*[@class='verdict good'][contains(., 'verified')]"), "✓ verified");
}

#[test]
fn pages_fit_a_narrow_screen() {
    let explorer = Explorer::start("explore --addr 127.0.0.1:0");
    let browser = Browser::start();
    browser.set_width(360);
    for path in ["", "eager/no_uniform_agreement", "eager/no_uniform_agreement?run=7", "paxos/one_process/0/0/0", "gfs"]
    {
        browser.open(&format!("http://{}/{path}", explorer.address));
        assert!(!browser.text("//h1").is_empty());
        assert_eq!(browser.evaluate("document.documentElement.scrollWidth"), 360, "/{path}");
    }
}

#[test]
fn the_search_box_knows_the_usual_names() {
    let explorer = Explorer::start("explore --addr 127.0.0.1:0");
    let browser = Browser::start();
    browser.open(&format!("http://{}/", explorer.address));
    let search = |query: &str| {
        // Ctrl-A selects the previous query, and Backspace deletes it.
        browser.write("//input[@id='search']", &format!("\u{e009}a\u{e000}\u{e003}{query}"));
        browser.evaluate("[...document.querySelectorAll('.algorithm')].filter(a => a.offsetHeight).map(a => a.id)")
    };
    let all = search("");
    assert_eq!(all.as_array().map(Vec::len), Some(synod_models::algorithms().len()));
    assert_eq!(search("RPC"), json!(["rpc"]));
    assert_eq!(search("two-phase lock"), json!(["two_phase_locking"]));
    assert_eq!(search("no such thing"), json!([]));
    assert_eq!(browser.text("//*[@id='matches']"), "0 lessons, 0 puzzles, 0 playgrounds, 0 algorithms, 0 topics");
    for (query, lesson) in [
        ("CAP", "cap-consistency"),
        ("FLP", "dueling-proposers"),
        ("split brain", "split-brain"),
        ("vector clock", "vector-clocks"),
    ] {
        search(query);
        assert!(!browser.text(&format!("//a[@href='/lessons/{lesson}']")).is_empty(), "{query}");
    }
    for row in include_str!("../../../docs/learn/topics.md").lines().filter(|line| line.contains("| [`")) {
        let topic = json!(row.split(['|', '(']).nth(1).unwrap());
        let found = format!("filterIndex({topic}), !!document.querySelector('.topic:not([hidden])')");
        assert_eq!(browser.evaluate(&found), true, "{topic}");
    }
    assert_eq!(search(""), all);
    assert_eq!(search("2pc"), json!(["two_phase"]));
    browser.click("//div[@id='two_phase']/a");
    browser.click("//li[@id='two_phase/coordinator_crash_blocks_liveness']/a[@class='name']");
    browser.expect("title", "two_phase/coordinator_crash_blocks_liveness");
}

#[test]
fn a_step_in_stateright_s_explorer_appears_in_its_sequence_diagram() {
    let explorer = Explorer::start("explore paxos/two_ballots --stateright --addr 127.0.0.1:0");
    let browser = Browser::start();
    browser.open(&format!("http://{}/", explorer.address));
    assert_eq!(browser.text("//h1"), "Stateright Explorer");
    let choice = |text: &str| format!("//h2[. = 'Next Action Choices']/following::a[contains(., '{text}')]");
    browser.click(&choice("Init"));
    browser.click(&choice("p0 is asked to Propose"));
    // The diagram of the initial state does not mention the request.
    assert!(browser.text("//*[name() = 'svg'][contains(., 'Propose')]").contains("Prepare"));
    assert!(browser.text("//a[contains(@class, 'is-selected-state')]").contains("p0 is asked to Propose"));
}

#[test]
fn stateright_s_explorer_keeps_all_processes_and_the_latest_step_on_the_screen() {
    const ON_SCREEN: &str = "[...document.querySelectorAll('svg text')].filter((text) => {
        const area = text.getBoundingClientRect();
        const frame = text.closest('div[style*=overflow]').getBoundingClientRect();
        return area.top >= Math.max(frame.top, 0) && area.bottom <= Math.min(frame.bottom, innerHeight)
            && area.left >= frame.left && area.right <= Math.min(frame.right, innerWidth);
    }).map((text) => text.textContent)";
    let browser = Browser::start();
    browser.set_width(1440);
    for (name, processes, steps) in [("pbft", 4, 14), ("gfs", 6, 20)] {
        let explorer = Explorer::start(&format!("explore {name} --stateright --addr 127.0.0.1:0"));
        browser.open(&format!("http://{}/#/steps/0{}", explorer.address, "/0".repeat(steps)));
        browser.find(&format!("//*[name() = 'text'][. = '{steps}']"));
        let shown: Vec<String> = serde_json::from_value(browser.evaluate(ON_SCREEN)).expect("texts");
        assert!((0..processes).all(|process| shown.contains(&format!("p{process}"))), "{name}: {shown:?}");
        assert!(shown.contains(&steps.to_string()), "{name}: {shown:?}");
        assert!(!shown.contains(&"1".to_string()), "the run of {name} must be long enough to scroll");
    }
}
