//! The static site that `web/build` has written to `SYNOD_SITE`, below a path prefix. `.ci/long site` runs these.

use super::Browser;
use serde_json::{Value, json};
use std::io::{BufRead, BufReader};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use synod::check::{Options, Verdict};

/// The size of the largest systems that are compared, apart from each algorithm's smallest.
const STATES_MAX: u64 = 30_000;

struct Site(Child, String);

impl Site {
    fn serve() -> (Self, Browser) {
        let site = PathBuf::from(std::env::var("SYNOD_SITE").expect("SYNOD_SITE must name the site's directory"));
        let mut command = Command::new("python3");
        command.args(["-um", "http.server", "--bind", "127.0.0.1", "0"]).current_dir(site.parent().unwrap());
        let mut server = command.stdout(Stdio::piped()).stderr(Stdio::null()).spawn().unwrap();
        let line = BufReader::new(server.stdout.as_mut().unwrap()).lines().next().unwrap().unwrap();
        let address = format!("{}{}", line.split(['(', ')']).nth(1).unwrap(), site.file_name().unwrap().display());
        (Site(server, address), Browser::start())
    }

    fn open(&self, browser: &Browser, page: &str) {
        browser.open(&format!("{}/explorer.html?/{page}", self.1));
        browser.expect("step-number", "Step");
    }
}

impl Drop for Site {
    fn drop(&mut self) {
        let _ = (self.0.kill(), self.0.wait());
    }
}

/// Returns the body of the module's response, or its error.
fn request(browser: &Browser, text: &str) -> String {
    let script = format!("synodServer.pages.request({}).then((it) => it.body, (it) => it.message)", json!(text));
    browser.evaluate(&script).as_str().unwrap().to_string()
}

#[test]
#[ignore = "needs the site"]
fn verdicts_and_state_counts_equal_the_native_ones() {
    let ((site, browser), mut differences, mut compared) = (Site::serve(), Vec::new(), 0);
    for algorithm in synod_models::algorithms() {
        site.open(&browser, algorithm.name);
        let limit = algorithm.systems.iter().map(|case| case.unique).min().unwrap().max(STATES_MAX);
        for case in algorithm.systems.iter().filter(|case| case.unique <= limit) {
            let (name, native) = (format!("{}/{}", algorithm.name, case.name), case.check(&Options::default()));
            let error = request(&browser, &format!("POST /{name}/search"));
            let status: Value = serde_json::from_str(&request(&browser, &format!("GET /{name}/.check"))).unwrap();
            let marks = native.properties.iter().map(|property| match property.verdict {
                Verdict::Verified => "good",
                Verdict::Violated => "bad",
                _ => "open",
            });
            let found = status["properties"].as_array().unwrap().iter().map(|it| it["mark"].as_str().unwrap());
            if status["states"] != native.unique || !found.eq(marks) {
                differences.push(format!("{name}: {} states, natively {}. {error}", status["states"], native.unique));
            }
            compared += 1;
        }
    }
    println!("compared {compared} systems");
    assert!(differences.is_empty(), "{differences:#?}");
}

#[test]
#[ignore = "needs the site"]
fn every_lesson_opens_from_the_one_before() {
    let (site, browser) = Site::serve();
    browser.open(&format!("{}/", site.1));
    browser.click("//a[. = 'Manual']");
    browser.click("//main//a[contains(@href, 'topics.html')]");
    browser.click(&format!("//a[. = '{}']", synod_models::lessons()[0].name));
    for lesson in &synod_models::lessons()[1..] {
        browser.click(&format!("//a[. = \"Next: {}\"]", lesson.title));
        browser.find(&format!("//h1[. = \"{}\"]", lesson.title));
    }
    browser.click("//a[. = 'Specification']");
    browser.find("//pre[contains(., 'MODULE Pbft')]");
}

#[test]
#[ignore = "needs the site"]
fn every_puzzle_is_solved_by_its_hints_and_remembered() {
    let (site, browser) = Site::serve();
    browser.open(&format!("{}/", site.1));
    super::puzzles::solve_all(&browser);
}

#[test]
#[ignore = "needs the site"]
fn the_index_leads_to_an_algorithm_s_systems_and_back() {
    let (site, browser) = Site::serve();
    browser.open(&format!("{}/", site.1));
    browser.click("//div[@id='eager']/a");
    browser.click("//li[@id='eager/no_faults']/a");
    browser.expect("step-number", "Step");
    browser.click("//a[. = 'Index']");
    browser.find("//li[@id='eager/no_faults']");
    browser.click("//a[. = 'Index']");
    browser.find("//input[@id='search']");
}

#[test]
#[ignore = "needs the site"]
fn a_link_to_a_state_works_at_the_first_visit_and_play_survives_a_panic() {
    let (site, browser) = Site::serve();
    site.open(&browser, "raft/play/0/t0_put_x_7/n300?set=servers=3");
    browser.expect("results", "put x 7 → ok");
    assert!(request(&browser, "malformed").contains("panicked at web/main.rs"));
    browser.write("//*[@id='line']", "get x\n");
    browser.expect("results", "get x → 7");
}

#[test]
#[ignore = "needs the site"]
fn a_search_shows_progress_stops_and_opens_its_counterexample() {
    let (site, browser) = Site::serve();
    site.open(&browser, "paxos/soak");
    browser.choose("explorer", "Run the model checker");
    browser.expect("verdict", "steps deep");
    browser.choose("next", "request");
    browser.expect("step-number", "Step 1 of");
    browser.choose("explorer", "Stop");
    browser.expect("verdict", "stopped");
    site.open(&browser, "abd/new_old_inversion");
    browser.expect("verdict", "states checked");
    browser.click("//*[@id='properties']/p[contains(., 'atomicity')]/a");
    browser.expect("step", "A shortest run that violates");
}
