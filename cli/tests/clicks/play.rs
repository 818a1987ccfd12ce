//! Playing with a system.

use super::{Browser, Explorer};

fn start(name: &str) -> (Explorer, Browser) {
    let (explorer, browser) = (Explorer::start(&format!("explore {name} --addr 127.0.0.1:0")), Browser::start());
    browser.set_width(1440);
    browser.open(&format!("http://{}/", explorer.address));
    browser.find("//*[@id='next']/button");
    (explorer, browser)
}

/// Takes a step from the menu of a process or a message.
fn step(browser: &Browser, target: &str, action: &str, sentence: &str) {
    browser.choose("network", target);
    browser.choose("menu-items", action);
    browser.expect("sentence", sentence);
}

#[test]
fn clicks_cause_requests_and_faults_without_a_reload() {
    let (_explorer, browser) = start("raft");
    browser.evaluate("window.isSamePage = true");
    browser.choose("explorer", "Details");
    step(&browser, "p0", "timeout", "p0 (follower) times out");
    step(&browser, "→ p2", "drop", "is lost");
    browser.choose("explorer", "Partition");
    browser.click("//*[@id='menu']//label[contains(., 'p1')]/input");
    browser.choose("menu", "Close");
    browser.expect("sentence", "a partition isolates {p1}");
    assert!(!browser.text("//*[@id='next']").contains("deliver p0 → p1"));
    browser.choose("explorer", "Heal");
    browser.expect("sentence", "heals");
    step(&browser, "→ p1", "deliver", "p1 (follower) receives PreVote");
    step(&browser, "p2", "crash p2", "crashes");
    browser.expect("process-2", "down");
    step(&browser, "p2", "restart", "recovers");
    step(&browser, "p0", "put x 1", "is asked to put x 1");
    browser.press('s');
    browser.write("//*[@id='filter']", "p0 state.actor.role");
    let lines = browser.text("//*[@id='lines']");
    assert!(lines.starts_with("p0 state.actor.role: PreCandidate") && lines.lines().count() == 1, "{lines}");
    assert_eq!(browser.evaluate("window.isSamePage && scrollY === 0"), true);
}

#[test]
fn playback_runs_the_scripts_of_a_checked_system() {
    let (_explorer, browser) = start("ricart_agrawala");
    browser.click("//option[@value='10']");
    browser.choose("explorer", "Play");
    browser.expect("processes", "⇒ Left");
    browser.expect("problem", "Only faults");
}

#[test]
fn typed_requests_survive_a_failover_and_a_reload() {
    let (_explorer, browser) = start("raft");
    browser.click("//option[@value='10']");
    browser.write("//*[@id='line']", "put x <u>é/?</u>\n");
    browser.expect("results", "put x <u>é/?</u> → ok");
    browser.choose("explorer", "Pause");
    step(&browser, "leader", "crash p", "crashes");
    browser.write("//*[@id='line']", "get x\n");
    browser.expect("results", "get x → <u>é/?</u>");
    browser.write("//*[@id='line']", "put\n");
    browser.expect("hint", "such as: put x 1");
    browser.choose("explorer", "Pause");
    browser.open(browser.evaluate("location.href").as_str().unwrap());
    browser.expect("results", "get x → <u>é/?</u>");
    browser.choose("explorer", "Start");
    browser.expect("step-number", "Step 0 of");
}

#[test]
fn space_steps_through_a_lesson_that_links_onward() {
    let (_explorer, browser) = start("lessons/paxos-ballot");
    browser.click("//a[starts-with(., 'Next: Bug')]");
    browser.expect("title", "quorums that do not overlap");
    browser.choose("explorer", "Start");
    browser.press(' ');
    browser.expect("narration", "p0 decides 1");
    browser.click("//a[. = 'Specification']");
    browser.find("//pre[contains(., 'MODULE Paxos')]");
}

#[test]
fn a_fault_outside_the_model_removes_the_verdict() {
    let (_explorer, browser) = start("ricart_agrawala/three_processes");
    browser.expect("verdict", "✓ verified");
    step(&browser, "p1", "not modeled", "crashes");
    let outside = "Outside the checked region: step 1 is a fault that this system does not model";
    assert_eq!(browser.text("//*[@id='verdict']"), outside);
    browser.choose("explorer", "Back");
    browser.expect("verdict", "✓ verified");
}

#[test]
fn a_step_past_a_state_constraint_leaves_the_checked_region() {
    let (_explorer, browser) = start("lessons/raft-figure-8");
    browser.choose("explorer", "Details");
    // In this system, only p0 may campaign in the first term.
    step(&browser, "p2", "timeout", "times out");
    browser.expect("verdict", "step 1 exceeds a state constraint");
    browser.expect("step", "Return to the lesson");
}

#[test]
fn a_link_keeps_the_size_and_the_state() {
    let (_explorer, browser) = start("raft/cluster --set servers=5");
    step(&browser, "p0", "timeout", "times out");
    let link = browser.evaluate("location.pathname + location.search");
    let other = Explorer::start("explore --addr 127.0.0.1:0");
    browser.open(&format!("http://{}{}", other.address, link.as_str().unwrap()));
    browser.expect("process-0", "pre-candidate");
    browser.expect("process-4", "follower");
}

#[test]
fn every_lesson_fits_one_screen_in_dark_mode() {
    let (explorer, browser) = start("lessons/raft-election");
    browser.set_dark();
    assert_eq!(browser.evaluate("getComputedStyle(document.body).backgroundColor"), "rgb(20, 24, 29)");
    for lesson in synod_models::lessons() {
        browser.open(&format!("http://{}/lessons/{}", explorer.address, lesson.name));
        browser.press('\u{e010}');
        browser.text("//*[@id='step-number'][not(contains(., 'Step 0 '))]");
        let fits = "[...document.querySelectorAll('section, #sentence, #narration, .node, rect.current')]
            .filter((it) => it.checkVisibility())
            .map((it) => it.getBoundingClientRect()).every((it) => it.top > 0 && it.bottom < 800 && it.right < 1440)
            && !document.querySelector('[role=alert]') && document.documentElement.scrollHeight === 800";
        assert_eq!(browser.evaluate(fits), true, "{}", lesson.name);
    }
}
