//! The routes of the Explorer.
//!
//! | path | response |
//! | --- | --- |
//! | `/` | the system that the command names, or else all algorithms |
//! | `/algorithms` | all algorithms |
//! | `/NAME/SYSTEM/0/3/1` | the state at the end of a run, given by the indices of the initial state and of each step |
//! | `…?at=1` | the state after the first step of that run |
//! | `/NAME/SYSTEM?run=2` | a redirect to the end of a shortest run that decides the third property |
//! | `…?set=servers=5` | the same at another size |
//! | `/lessons/NAME` | a lesson; indices may follow, as for a system |
//! | `/NAME/SYSTEM/.frame/0/3`, `/NAME/SYSTEM/.check` | a state and the verdict, as JSON for the page's script |
//! | `/NAME/SYSTEM/.states/0/3`, `/NAME/SYSTEM/.status` | the interface of stateright's Explorer, as JSON |

use super::frames::Frame;
use super::http::{Answer, Routes, TIMEOUT, asked, html, json, numbers, parameter, redirect};
use super::searches::{Known, Searches, properties};
use super::status::Status;
use super::subject::{Subject, address};
use super::{index, stateright};
use crate::exit::Refusal;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use std::sync::{Arc, Mutex, PoisonError};
use synod_testkit::{Algorithm, Case};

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
}

impl Routes for Site {
    fn get(&self, path: &[&str], query: &str) -> Answer {
        match (path, &self.start) {
            ([""], None) | (["algorithms"], _) => Ok(html(&index::page(&self.algorithms, &self.searches))),
            ([""], Some(start)) => self.page(&*self.subject(start, query)?, &[], query),
            ([asked, places @ ..], Some(start)) if asked.starts_with('.') => {
                self.for_programs(&*self.subject(start, query)?, asked, places)
            }
            ([name], _) => Ok(see(&*self.subject(name, query)?, &[])),
            ([name, system, rest @ ..], _) => {
                let subject = self.subject(&format!("{name}/{system}"), query)?;
                match rest {
                    [asked, places @ ..] if asked.starts_with('.') => self.for_programs(&subject, asked, places),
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
            "search" | ".runtocompletion" => self.searches.start(&name, &subject.case, None),
            _ => return Err(nothing()),
        }
        Ok(if *asked == ".runtocompletion" { StatusCode::OK.into_response() } else { see(&subject, &[]) })
    }
}

impl Site {
    /// A site with all systems of these algorithms. The first page is that of the system `start`, if there is one.
    pub fn new(algorithms: Vec<Algorithm>, start: Option<String>) -> Self {
        Site { algorithms, start, searches: Arc::default(), subjects: Mutex::default() }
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

    /// The page of a state, or the redirection to the run that the query asks for.
    fn page(&self, subject: &Subject, places: &[&str], query: &str) -> Answer {
        let (name, case) = (subject.title(), &subject.case);
        let run = subject.run(&numbers(places)?)?;
        let wanted = asked(query, "run")?;
        if wanted.is_some_and(|wanted| wanted >= properties(&case.system).len()) {
            return Err(Refusal(format!("{name} has no property with this index")));
        }
        let at = asked(query, "at")?.unwrap_or(places.len().saturating_sub(1));
        if at >= run.path.len() {
            return Err(Refusal(format!("this run of {name} has no step {at}")));
        }
        if subject.lesson.is_some() {
            return Ok(html(&subject.page(&run, at, None)));
        }
        let known = self.known_soon(&name, case, wanted);
        match wanted.and_then(|wanted| known.runs.get(&wanted)) {
            Some(Ok(run)) => Ok(see(subject, &run.places)),
            _ => Ok(html(&subject.page(&run, at, Some(Status::new(case, &known))))),
        }
    }

    /// The results for a system. Starts a search if the system is quick or a run is wanted, and waits for it for a
    /// moment.
    fn known_soon(&self, name: &str, case: &Case, wanted: Option<usize>) -> Known {
        let known = self.searches.known(name);
        let is_settled = match wanted {
            Some(wanted) => known.runs.contains_key(&wanted),
            None => known.report.is_some() || case.slow,
        };
        if is_settled || known.refused.is_some() || known.search.is_some() {
            return known;
        }
        self.searches.start(name, case, wanted);
        self.searches.wait(name, TIMEOUT);
        self.searches.known(name)
    }

    /// The routes that respond with JSON.
    fn for_programs(&self, subject: &Subject, asked: &str, places: &[&str]) -> Answer {
        let (system, known) = (&subject.case.system, self.searches.known(&subject.title()));
        let run = || subject.run(&numbers(places)?);
        match asked {
            ".frame" => Ok(json(&Frame::new(&run()?, places.len().saturating_sub(1), true))),
            ".check" => Ok(json(&Status::new(&subject.case, &known))),
            ".status" => Ok(json(&stateright::status(system, &known))),
            ".states" if places.is_empty() => Ok(json(&stateright::states(system, &known, None))),
            ".states" => Ok(json(&stateright::states(system, &known, Some(&run()?)))),
            _ => Err(nothing()),
        }
    }
}

fn nothing() -> Refusal {
    Refusal("Expected /algorithms or the path of a system, /NAME/SYSTEM.".to_string())
}

/// Redirects to the end of a run.
fn see(subject: &Subject, path: &[usize]) -> Response {
    redirect(address(&subject.name, &subject.case.system, path))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples;
    use axum::http::{Method, header::LOCATION};
    use std::time::Duration;

    /// The status of an answer, and the address of a redirection.
    fn answer(site: &Site, method: Method, address: &str) -> (u16, String) {
        let answer = site.answer(&method, &address.parse().expect("an address"));
        let location = answer.headers().get(LOCATION).map(|to| to.to_str().expect("text").to_string());
        (answer.status().as_u16(), location.unwrap_or_default())
    }

    fn get(site: &Site, address: &str) -> (u16, String) {
        answer(site, Method::GET, address)
    }

    #[test]
    fn pages_lead_to_the_runs_that_decide_properties() {
        let site = Site::new(samples::algorithms(), None);
        for address in ["/", "/algorithms", "/flood/fails", "/flood/fails/0/0?at=0", "/page.css", "/page.js"] {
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
        ] {
            assert_eq!(get(&site, address).0, 404, "{address}");
        }
        assert_eq!(answer(&site, Method::POST, "/flood/fails").0, 404);
        assert_eq!(answer(&site, Method::PUT, "/flood/fails").0, 405);
    }

    #[test]
    fn slow_systems_are_searched_only_on_request() {
        let site = Site::new(samples::algorithms(), Some("flood/slow".to_string()));
        assert_eq!(get(&site, "/").0, 200);
        let known = || site.searches.known("flood/slow");
        assert!(known().report.is_none() && known().search.is_none());
        assert_eq!(answer(&site, Method::POST, "/flood/slow/search"), (303, "/flood/slow".to_string()));
        site.searches.wait("flood/slow", Duration::from_secs(60));
        assert!(known().report.is_some());
    }
}
