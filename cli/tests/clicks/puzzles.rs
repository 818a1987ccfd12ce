//! The puzzles, and the index that leads to them.

use super::{Browser, Explorer};
use serde_json::json;
use synod_explorer::puzzles::PUZZLES;

fn open(explorer: &Explorer, path: &str) -> Browser {
    let browser = Browser::start();
    browser.open(&format!("http://{}/{path}", explorer.address));
    browser
}

fn expect_moves(browser: &Browser, count: u64) {
    browser.find(&format!("//*[@id='score'][starts-with(., '{count} move')]"));
}

/// Begins at the index, solves each puzzle by its hints, and returns to the index.
pub fn solve_all(browser: &Browser) {
    browser.click("//a[@href='#puzzles']");
    browser.click("//a[@data-puzzle]");
    for (index, puzzle) in PUZZLES.iter().enumerate() {
        if index > 0 {
            browser.click("//a[@id='next-puzzle']");
        }
        browser.find(&format!("//*[@id='puzzle'][@data-name='{}']", puzzle.name));
        expect_moves(browser, 0);
        let par = browser.evaluate("Number(byId('puzzle').dataset.par)").as_u64().unwrap();
        for count in 1..=par {
            browser.click("//*[@id='give-hint']");
            browser.click("//button[contains(@class, 'hinted')]");
            expect_moves(browser, count);
        }
        browser.expect("news", &format!("Solved in {par} moves with hints"));
        browser.expect("explanation", if puzzle.has_bug() { "first reacts differently" } else { "No bug" });
        assert!(!browser.text("//*[@id='explanation']//pre").is_empty(), "{}", puzzle.name);
    }
    browser.click("//a[. = 'All puzzles']");
    browser.expect("solved-count", &format!("You have solved {0} of {0}.", PUZZLES.len()));
}

#[test]
fn every_puzzle_is_solved_by_its_hints_and_remembered() {
    let explorer = Explorer::start("explore --addr 127.0.0.1:0");
    solve_all(&open(&explorer, ""));
}

#[test]
fn a_lost_position_is_reported_and_can_be_undone() {
    let explorer = Explorer::start("explore --addr 127.0.0.1:0");
    let browser = open(&explorer, "puzzles/two-generals");
    let play = |text, count| {
        browser.choose("puzzle", text);
        expect_moves(&browser, count);
    };
    play("Propose the attack", 1);
    play("Drop", 2);
    browser.expect("news", "can no longer be won");
    assert_eq!(browser.evaluate("byId('give-hint').disabled"), true);
    play("Undo 1 move", 1);
    play("Deliver", 2);

    // The address keeps the position.
    browser.open(browser.evaluate("location.href").as_str().unwrap());
    play("Deliver", 3);
    play("Drop", 4);
    browser.expect("news", "Solved in 4 moves (par 4)");
    browser.click("//a[. = 'All puzzles']");
    assert!(browser.text("//a[@data-puzzle='two-generals']/small").contains("Solved in 4 moves (par 4)"));
    browser.expect("solved-count", "You have solved 1 of");
}

#[test]
fn a_puzzle_fits_a_narrow_screen() {
    let explorer = Explorer::start("explore --addr 127.0.0.1:0");
    let browser = open(&explorer, "puzzles/figure-8");
    browser.set_width(360);
    expect_moves(&browser, 0);
    assert_eq!(browser.evaluate("document.documentElement.scrollWidth"), 360);
}

#[test]
fn the_index_leads_to_each_part_and_finds_the_words_of_courses() {
    let explorer = Explorer::start("explore --addr 127.0.0.1:0");
    let browser = open(&explorer, "");
    for part in ["lessons", "puzzles", "playgrounds", "assignments", "algorithms", "topics"] {
        browser.find(&format!("//a[@href='#{part}']"));
        assert!(!browser.text(&format!("//section[@id='{part}']/h2")).is_empty(), "{part}");
    }
    for (query, topic) in [
        ("distributed transactions", "two-phase commit (2PC)"),
        ("monotonic clocks", "clock skew"),
        ("compare-and-swap", "consensus from total order broadcast"),
        ("FIFO-total", "total order broadcast with a single leader"),
    ] {
        browser.evaluate(&format!("filterIndex({})", json!(query)));
        assert!(browser.text("//p[@class='topic'][not(@hidden)]").starts_with(topic), "{query}");
    }
}

#[test]
fn a_link_to_a_system_in_the_index_opens_its_algorithm_s_page() {
    let explorer = Explorer::start("explore --addr 127.0.0.1:0");
    let browser = open(&explorer, "algorithms#eager/no_faults");
    browser.find("//li[@id='eager/no_faults']");
    assert_eq!(browser.evaluate("location.pathname"), "/algorithms/eager");
}
