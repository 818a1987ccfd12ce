//! The routes of the Explorer.
//!
//! | path | response |
//! | --- | --- |
//! | `/` | the system that the command names, or else all algorithms |
//! | `/algorithms` | all algorithms |
//! | `/NAME/SYSTEM/0/3/1` | the state at the end of a run, given by the indices of the initial state and of each step |
//! | `…?at=1` | the state after the first step of that run |
//! | `/NAME/SYSTEM?run=2` | a redirect to the end of a shortest run that decides the third property |
//! | `/NAME/SYSTEM/.states/0/3`, `/NAME/SYSTEM/.status` | the interface of stateright's Explorer, as JSON |

use super::page::{self, Scene};
use super::searches::{Known, Searches, properties};
use super::walk::Walk;
use super::{frame, index, stateright};
use crate::exit::Refusal;
use crate::select::{self, Chosen};
use axum::Router;
use axum::extract::{Request, State};
use axum::http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, LOCATION};
use axum::http::{HeaderMap, Method, StatusCode, Uri};
use axum::response::{IntoResponse, Response};
use maud::Markup;
use serde::Serialize;
use std::io;
use std::sync::Arc;
use std::time::Duration;
use synod_testkit::{Algorithm, Case};
use tokio::net::TcpListener;
use tokio::task::spawn_blocking;

/// The time for which an answer waits for the search that it has started. Most searches take less.
const TIMEOUT: Duration = Duration::from_millis(700);

/// Pages load nothing from other hosts, and run no script but `page.js`.
const POLICY: &str = "default-src 'none'; script-src 'self'; connect-src 'self'; style-src 'self'; img-src data:; \
                      form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

/// The algorithms, and the results of searches.
pub struct Site {
    algorithms: Vec<Algorithm>,
    /// The system that the command names.
    start: Option<String>,
    searches: Arc<Searches>,
}

/// An answer, or the reason why there is nothing at an address.
type Answer = Result<Response, Refusal>;

impl Site {
    /// A site with all systems of these algorithms. The first page is that of the system `start`, if there is one.
    pub fn new(algorithms: &[Algorithm], start: Option<String>) -> Self {
        let copy = |case: &Case| Case { system: case.system.clone(), ..*case };
        let algorithms = algorithms.iter().map(|algorithm| Algorithm {
            systems: algorithm.systems.iter().map(copy).collect(),
            mutants: Vec::new(),
            ..*algorithm
        });
        Site { algorithms: algorithms.collect(), start, searches: Arc::default() }
    }

    /// Serves until the process ends.
    pub async fn serve(self, listener: TcpListener) -> io::Result<()> {
        let router = Router::new().fallback(respond).with_state(Arc::new(self));
        axum::serve(listener, router).await
    }

    fn answer(&self, method: &Method, uri: &Uri) -> Response {
        let path: Vec<&str> = uri.path().trim_matches('/').split('/').collect();
        let answer = match *method {
            Method::GET | Method::HEAD => self.get(&path, uri.query().unwrap_or_default()),
            Method::POST => self.post(&path),
            _ => return (StatusCode::METHOD_NOT_ALLOWED, "method not allowed: use GET or POST\n").into_response(),
        };
        answer.unwrap_or_else(|Refusal(why)| (StatusCode::NOT_FOUND, html(&frame::refusal(&why))).into_response())
    }

    fn get(&self, path: &[&str], query: &str) -> Answer {
        match (path, &self.start) {
            ([""], None) | (["algorithms"], _) => Ok(html(&index::page(&self.algorithms, &self.searches))),
            ([""], Some(start)) => self.page(&self.system(start)?, &[], query),
            (["page.css"], _) => Ok(([(CONTENT_TYPE, "text/css")], include_str!("page.css")).into_response()),
            (["page.js"], _) => Ok(([(CONTENT_TYPE, "text/javascript")], include_str!("page.js")).into_response()),
            ([asked, places @ ..], Some(start)) if asked.starts_with('.') => {
                self.for_programs(&self.system(start)?, asked, places)
            }
            ([name], _) => Ok(see(&format!("/{}", self.system(name)?.name()))),
            ([name, system, asked, places @ ..], _) if asked.starts_with('.') => {
                self.for_programs(&self.system(&format!("{name}/{system}"))?, asked, places)
            }
            ([name, system, places @ ..], _) => self.page(&self.system(&format!("{name}/{system}"))?, places, query),
            ([], _) => Err(nothing()),
        }
    }

    fn post(&self, path: &[&str]) -> Answer {
        let (chosen, asked) = match (path, &self.start) {
            ([asked], Some(start)) => (self.system(start)?, asked),
            ([name, system, asked], _) => (self.system(&format!("{name}/{system}"))?, asked),
            _ => return Err(nothing()),
        };
        let name = chosen.name();
        match *asked {
            "stop" => {
                self.searches.stop(&name);
                self.searches.wait(&name, TIMEOUT);
            }
            "search" | ".runtocompletion" => self.searches.start(&name, chosen.case, None),
            _ => return Err(nothing()),
        }
        Ok(if *asked == ".runtocompletion" { StatusCode::OK.into_response() } else { see(&format!("/{name}")) })
    }

    fn system(&self, name: &str) -> Result<Chosen<'_>, Refusal> {
        select::first_system(&self.algorithms, name)
    }

    /// The page of a state, or the redirection to the run that the query asks for.
    fn page(&self, chosen: &Chosen<'_>, places: &[&str], query: &str) -> Answer {
        let (name, case) = (chosen.name(), chosen.case);
        let places = if places.is_empty() { vec![0] } else { numbers(places)? };
        let walk = walk(case, &places)?;
        let wanted = asked(query, "run")?;
        if wanted.is_some_and(|wanted| wanted >= properties(&case.system).len()) {
            return Err(Refusal(format!("{name} has no property with this index")));
        }
        let at = asked(query, "at")?.unwrap_or(walk.steps.len());
        if at > walk.steps.len() {
            return Err(Refusal(format!("this run of {name} has no step {at}")));
        }
        let known = self.known_soon(&name, case, wanted);
        match wanted.and_then(|wanted| known.runs.get(&wanted)) {
            Some(Ok(run)) => Ok(see(&page::address(&name, &run.places))),
            _ => Ok(html(&Scene { name: &name, case, known: &known, walk: &walk, at, wanted }.page())),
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

    /// The interface of stateright's Explorer.
    fn for_programs(&self, chosen: &Chosen<'_>, asked: &str, places: &[&str]) -> Answer {
        let (system, known) = (&chosen.case.system, self.searches.known(&chosen.name()));
        match asked {
            ".status" => Ok(json(&stateright::status(system, &known))),
            ".states" if places.is_empty() => Ok(json(&stateright::states(system, &known, None))),
            ".states" => {
                let walk = walk(chosen.case, &numbers(places)?)?;
                Ok(json(&stateright::states(system, &known, Some(&walk))))
            }
            _ => Err(nothing()),
        }
    }
}

fn nothing() -> Refusal {
    Refusal("Expected /algorithms or the path of a system, /NAME/SYSTEM.".to_string())
}

fn numbers(places: &[&str]) -> Result<Vec<usize>, Refusal> {
    let number = |place: &&str| place.parse().map_err(|_| Refusal(format!("step index \"{place}\" is not a number")));
    places.iter().map(number).collect()
}

fn walk(case: &Case, places: &[usize]) -> Result<Walk, Refusal> {
    Walk::new(&case.system, places).ok_or_else(|| Refusal("This system has no run with these steps.".to_string()))
}

/// The number with this name in a query.
fn asked(query: &str, name: &str) -> Result<Option<usize>, Refusal> {
    let mut values = query.split('&').filter_map(|pair| pair.strip_prefix(name)?.strip_prefix('='));
    let number = |text: &str| text.parse().map_err(|_| Refusal(format!("parameter \"{name}\" must be a number")));
    values.next().map(number).transpose()
}

fn html(page: &Markup) -> Response {
    ([(CONTENT_TYPE, "text/html; charset=utf-8")], page.0.clone()).into_response()
}

fn json(value: &impl Serialize) -> Response {
    let text = serde_json::to_string(value).expect("strings, numbers and lists are valid JSON");
    ([(CONTENT_TYPE, "application/json")], text).into_response()
}

/// Redirects to an address.
fn see(address: &str) -> Response {
    (StatusCode::SEE_OTHER, [(LOCATION, address)]).into_response()
}

/// Answers a request on a thread of its own: handlers and properties may take long.
async fn respond(State(site): State<Arc<Site>>, request: Request) -> Response {
    if is_from_elsewhere(request.method(), request.headers()) {
        return (StatusCode::FORBIDDEN, "cross-site requests other than links are forbidden\n").into_response();
    }
    let (method, uri) = (request.method().clone(), request.uri().clone());
    let answer = spawn_blocking(move || site.answer(&method, &uri)).await;
    let mut answer = answer.unwrap_or_else(|_| {
        (StatusCode::INTERNAL_SERVER_ERROR, "rendering the page panicked, which is a bug\n").into_response()
    });
    for (name, value) in [(CACHE_CONTROL, "no-cache"), (CONTENT_SECURITY_POLICY, POLICY)] {
        answer.headers_mut().insert(name, value.parse().expect("it is a header"));
    }
    answer
}

/// Returns whether a request is cross-site and not a link navigation. Other sites must not start searches.
fn is_from_elsewhere(method: &Method, headers: &HeaderMap) -> bool {
    let says = |name: &str, value: &str| headers.get(name).is_some_and(|said| said == value);
    let is_link = *method == Method::GET && says("sec-fetch-mode", "navigate");
    (says("sec-fetch-site", "cross-site") || says("sec-fetch-site", "same-site")) && !is_link
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples;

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
        let site = Site::new(&samples::algorithms(), None);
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
        let site = Site::new(&samples::algorithms(), None);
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
        let site = Site::new(&samples::algorithms(), Some("flood/slow".to_string()));
        assert_eq!(get(&site, "/").0, 200);
        let known = || site.searches.known("flood/slow");
        assert!(known().report.is_none() && known().search.is_none());
        assert_eq!(answer(&site, Method::POST, "/flood/slow/search"), (303, "/flood/slow".to_string()));
        site.searches.wait("flood/slow", Duration::from_secs(60));
        assert!(known().report.is_some());
    }

    #[test]
    fn other_sites_may_only_link_to_it() {
        let is_refused = |method: Method, site: &'static str, mode: &'static str| {
            let headers = [("sec-fetch-site", site), ("sec-fetch-mode", mode)];
            let headers = headers.map(|(name, value)| (name.parse().expect("a name"), value.parse().expect("a value")));
            is_from_elsewhere(&method, &headers.into_iter().collect())
        };
        assert!(is_refused(Method::GET, "cross-site", "no-cors"));
        assert!(is_refused(Method::POST, "cross-site", "navigate"));
        assert!(!is_refused(Method::GET, "cross-site", "navigate"));
        assert!(!is_refused(Method::POST, "same-origin", "navigate"));
        assert!(!is_from_elsewhere(&Method::POST, &HeaderMap::new()));
    }
}
