//! The routes of the Explorer.
//!
//! | path | response |
//! | --- | --- |
//! | `/` | the system that the command names, or else the index |
//! | `/algorithms` | the index |
//! | `/algorithms/NAME` | the systems of an algorithm |
//! | `/NAME/SYSTEM/0/3/1` | the state at the end of a run, given by the index of the initial state and each [`Move`] |
//! | `…?at=1` | the state after the first step of that run |
//! | `/NAME/SYSTEM?run=2` | a redirect to the end of a shortest run that decides the third property |
//! | `…?set=servers=5` | the same at another size |
//! | `/lessons/NAME` | a lesson; indices may follow, as for a system |
//! | `/NAME/SYSTEM/.frame/0/3`, `/NAME/SYSTEM/.check` | a state and the verdict, as JSON for the page's script |
//! | `/NAME/SYSTEM/.frames/0/3?from=1&until=900` | the states from step 1 on, and the events up to 900 µs |
//! | `/.thumbnails/LESSON.svg`, `/.source/PATH` | a lesson's thumbnail, and a file that it links to |
//! | `/NAME/SYSTEM/.states/0/3`, `/NAME/SYSTEM/.status` | the interface of stateright's Explorer, as JSON |
//!
//! A course may add [its own](super::extension::Pages).

use super::extension::Content;
use super::frames::Frame;
use super::routes::{Answer, Response, Routes, TIMEOUT, asked, content, html, json, parameter, plain, redirect};
use super::searches::{Searches, properties};
use super::status::Status;
use super::subject::{FRAMES_MAX, Subject, address};
use super::{index, stateright, thumbnail};
use crate::exit::Refusal;
use crate::{catalog, lessons, select};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;
use synod_testkit::run::Move;
use synod_testkit::{Algorithm, Case, view};

/// The number of systems and lessons whose runs stay in memory.
const SUBJECTS_MAX: usize = 8;

/// The algorithms, and the results of searches.
pub struct Site {
    algorithms: Vec<Algorithm>,
    /// The system that the command names.
    start: Option<String>,
    searches: Arc<Searches>,
    /// The subjects that were requested last, each with the name and size in its request.
    subjects: Mutex<Vec<(String, Arc<Subject>)>>,
    thumbnails: Mutex<Vec<(String, String)>>,
}

impl Routes for Site {
    fn get(&self, path: &[&str], query: &str) -> Answer {
        if let Some(content) = catalog::pages().and_then(|pages| pages.get(&self.algorithms, path)) {
            return content.map(Content::into_response);
        }
        match (path, &self.start) {
            ([""], None) | (["algorithms"], _) => Ok(html(&index::page(&self.algorithms, &self.searches))),
            (["algorithms", name], _) => {
                let algorithm = select::first_system(&self.algorithms, name)?.algorithm;
                Ok(html(&index::of_algorithm(algorithm, &self.searches)))
            }
            ([""], Some(start)) => self.page(&*self.subject(start, query)?, &[], query),
            ([".thumbnails", file], _) => self.thumbnail(file.trim_end_matches(".svg")),
            ([".source", path @ ..], _) => {
                let text = catalog::get().course.and_then(|course| (course.source)(&path.join("/")));
                Ok(plain(200, text.ok_or_else(nothing)?))
            }
            ([asked, places @ ..], Some(start)) if asked.starts_with('.') => {
                self.for_programs(&*self.subject(start, query)?, asked, places, query)
            }
            ([name], _) => Ok(see(&*self.subject(name, query)?, &[])),
            ([name, system, rest @ ..], _) => {
                let subject = self.subject(&format!("{name}/{system}"), query)?;
                match rest {
                    [asked, places @ ..] if asked.starts_with('.') => self.for_programs(&subject, asked, places, query),
                    places => self.page(&subject, places, query),
                }
            }
            ([], _) => Err(nothing()),
        }
    }

    fn post(&self, path: &[&str], query: &str) -> Answer {
        let (subject, asked) = match (path, &self.start) {
            ([asked], Some(start)) => (self.subject(start, query)?, asked),
            ([name, system, asked], _) => (self.subject(&format!("{name}/{system}"), query)?, asked),
            _ => return Err(nothing()),
        };
        let name = subject.title();
        match *asked {
            "stop" => {
                self.searches.stop(&name);
                self.searches.wait(&name, TIMEOUT);
            }
            "search" | ".runtocompletion" => self.searches.start(&name, &subject.case, wanted_run(&subject, query)?),
            _ => return Err(nothing()),
        }
        Ok(if *asked == ".runtocompletion" { plain(200, "") } else { see(&subject, &[]) })
    }
}

impl Site {
    /// A site with all systems of these algorithms. The first page is that of the system `start`, if there is one.
    pub fn new(algorithms: Vec<Algorithm>, start: Option<String>) -> Self {
        Site { algorithms, start, searches: Arc::default(), subjects: Mutex::default(), thumbnails: Mutex::default() }
    }

    fn subject(&self, name: &str, query: &str) -> Result<Arc<Subject>, Refusal> {
        let sizes = parameter(query, "set").unwrap_or_default();
        let key = format!("{name}?{sizes}");
        let mut subjects = self.subjects.lock().unwrap_or_else(PoisonError::into_inner);
        let subject = match subjects.iter().position(|(known, _)| *known == key) {
            Some(index) => subjects.remove(index).1,
            None => Arc::new(Subject::find(&self.algorithms, name, sizes)?),
        };
        subjects.insert(0, (key, subject.clone()));
        subjects.truncate(SUBJECTS_MAX);
        Ok(subject)
    }

    fn thumbnail(&self, name: &str) -> Answer {
        let lesson = lessons::find(&format!("lessons/{name}"))?.ok_or_else(nothing)?;
        let mut all = self.thumbnails.lock().unwrap_or_else(PoisonError::into_inner);
        let index = all.iter().position(|(known, _)| known == lesson.name).unwrap_or(all.len());
        if index == all.len() {
            all.push((lesson.name.to_string(), thumbnail::of(&lessons::run(&self.algorithms, lesson)?.0).0));
        }
        Ok(content("image/svg+xml", &all[index].1))
    }

    /// The page of a state, or the redirection to the run that the query asks for.
    fn page(&self, subject: &Subject, places: &[&str], query: &str) -> Answer {
        let (name, case) = (subject.title(), &subject.case);
        let (run, wanted) = (subject.run(places, None)?, wanted_run(subject, query)?);
        let at = asked(query, "at")?.unwrap_or(if places.is_empty() { 0 } else { run.path.len() - 1 });
        if at >= run.path.len() {
            return Err(Refusal(format!("this run of {name} has no step {at}")));
        }
        if subject.lesson.is_some() || view::playground(&case.system).is_some() {
            return Ok(html(&subject.page(&run, at, None)));
        }
        let mut is_due = self.needs_search(&name, case, wanted);
        if is_due && !cfg!(target_family = "wasm") {
            self.searches.start(&name, case, wanted);
            self.searches.wait(&name, TIMEOUT);
            is_due = false;
        }
        let known = self.searches.known(&name);
        if let Some(Ok(run)) = wanted.and_then(|wanted| known.runs.get(&wanted)) {
            return Ok(see(subject, &run.places));
        }
        let mut status = Status::new(case, &known);
        status.is_due = is_due;
        Ok(html(&subject.page(&run, at, Some(status))))
    }

    /// Returns `true` if the system is quick or a run is wanted, and no search has been started for that.
    fn needs_search(&self, name: &str, case: &Case, wanted: Option<usize>) -> bool {
        let known = self.searches.known(name);
        let is_settled = match wanted {
            Some(wanted) => known.runs.contains_key(&wanted),
            None => known.report.is_some() || case.slow,
        };
        !is_settled && known.refused.is_none() && known.search.is_none()
    }

    /// The routes that respond with JSON.
    fn for_programs(&self, subject: &Subject, route: &str, places: &[&str], query: &str) -> Answer {
        let (system, known) = (&subject.case.system, self.searches.known(&subject.title()));
        let until = parameter(query, "until").and_then(|micros| micros.parse().ok()).map(Duration::from_micros);
        let run = || subject.run(places, until);
        match route {
            ".frame" => run().map(|run| json(&Frame::since(&run, run.path.len() - 1, true)[0])),
            ".frames" => {
                let (run, first) = (run()?, asked(query, "from")?.unwrap_or(0));
                Ok(json(&Frame::since(&run, first.max(run.path.len().saturating_sub(FRAMES_MAX)), true)))
            }
            ".check" => Ok(json(&Status::new(&subject.case, &known))),
            ".status" => Ok(json(&stateright::status(system, &known))),
            ".states" if places.is_empty() => Ok(json(&stateright::states(system, &known, None))),
            ".states" => Ok(json(&stateright::states(system, &known, Some(&run()?)))),
            _ => Err(nothing()),
        }
    }
}

/// Returns the index of the property whose run the query asks for.
fn wanted_run(subject: &Subject, query: &str) -> Result<Option<usize>, Refusal> {
    let wanted = asked(query, "run")?;
    if wanted >= Some(properties(&subject.case.system).len()) {
        return Err(Refusal(format!("{} has no property with this index", subject.title())));
    }
    Ok(wanted)
}

fn nothing() -> Refusal {
    Refusal("Expected /algorithms or the path of a system, /NAME/SYSTEM.".to_string())
}

/// Redirects to the end of a run.
fn see(subject: &Subject, path: &[Move]) -> Response {
    redirect(address(&subject.name, &subject.case.system, path))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples;

    /// The status of an answer, and the address of a redirection.
    fn answer(site: &Site, method: &str, address: &str) -> (u16, String) {
        let answer = site.answer(method, address);
        (answer.status, answer.location.unwrap_or_default())
    }

    fn get(site: &Site, address: &str) -> (u16, String) {
        answer(site, "GET", address)
    }

    #[test]
    fn pages_lead_to_the_runs_that_decide_properties() {
        let site = Site::new(samples::algorithms(), None);
        for address in
            ["/", "/algorithms", "/algorithms/flood", "/flood/fails", "/flood/fails/0/0?at=0", "/page.css", "/page.js"]
        {
            assert_eq!(get(&site, address), (200, String::new()), "{address}");
        }
        assert_eq!(get(&site, "/flood"), (303, "/flood/holds".to_string()));
        let (status, run) = get(&site, "/flood/fails?run=0");
        assert_eq!((status, run.split('/').count()), (303, 6), "{run}");
        assert_eq!(get(&site, &run).0, 200);
    }

    #[test]
    fn unknown_paths_return_404() {
        let site = Site::new(samples::algorithms(), None);
        for address in [
            "/flod",
            "/algorithms/flod",
            "/flood/fail",
            "/flood/fails/0/99",
            "/flood/fails/1",
            "/flood/fails/x",
            "/flood/fails/0?at=1",
            "/flood/fails?run=99",
            "/flood/fails?run=x",
            "/flood/fails/.nothing",
            "/flood/fails/.states/7",
            "/.states",
            "/flood/fails/0/t0_put",
            "/flood/fails/0/n18446744073709551615",
            "/.source/Cargo.toml",
        ] {
            assert_eq!(get(&site, address).0, 404, "{address}");
        }
        assert_eq!(answer(&site, "POST", "/flood/fails").0, 404);
        assert_eq!(answer(&site, "PUT", "/flood/fails").0, 405);
    }

    #[test]
    fn slow_systems_are_searched_only_on_request() {
        let site = Site::new(samples::algorithms(), Some("flood/slow".to_string()));
        assert_eq!(get(&site, "/").0, 200);
        let known = || site.searches.known("flood/slow");
        assert!(known().report.is_none() && known().search.is_none());
        assert_eq!(answer(&site, "POST", "/flood/slow/search"), (303, "/flood/slow".to_string()));
        site.searches.wait("flood/slow", Duration::from_secs(60));
        assert!(known().report.is_some());
    }
}
