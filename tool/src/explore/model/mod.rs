//! The Explorer of one stateright model. Its routes are those of a system, below `/model`.

mod actors;
mod frames;

use super::http;
use super::page::{Live, Page};
use super::routes::{self, Answer, Response, Routes, TIMEOUT, asked, html, json, numbers};
use super::searches::{Found, Run, Search, Searches};
use super::status::Status;
use super::subject::limit_steps;
use crate::exit::Refusal;
use crate::output::Output;
use std::any::type_name;
use std::io;
use std::sync::Arc;
use synod::check::{AnyModel, History, Replay, Shareable, actor_navigator};
use synod::stateright::actor::ActorModel;
use synod::system::{Kind, NO_PANIC};
use synod_testkit::run::Move;

const NAME: &str = "model";

/// Serves the Explorer for any stateright `Model` or `ActorModel`, in place of `model.checker().serve(address)`, until
/// the process exits. It prints its URL. There is no authentication.
///
/// The page steps through the model, and runs [`check_model`](synod::check::check_model) on request. It draws the
/// actors and messages of any model whose states and actions are those of an `ActorModel`. For an `ActorModel` itself,
/// [`explore_actor_model`] searches faster.
///
/// ```no_run
/// # use synod::stateright::actor::{ActorModel, Id};
/// # let model = ActorModel::new((), ()).actor(vec![(Id::from(0), 7)]);
/// synod_tool::explore_model(model, "127.0.0.1:3000")?;
/// # Ok::<(), std::io::Error>(())
/// ```
///
/// # Errors
///
/// Fails if `address` is not `IP:PORT` or `localhost:PORT`, if it is in use, or if the model has no initial state.
pub fn explore_model<M: AnyModel + Send + 'static>(model: M, address: &str) -> io::Result<()> {
    let site = ModelSite::new(model.into_navigator(), type_name::<M>());
    site.serve(address).map_err(|Refusal(why)| io::Error::other(why))
}

/// Like [`explore_model`], but searches with [`check`](synod::check::check()), which is faster for an `ActorModel`.
///
/// ```no_run
/// # use synod::stateright::actor::{ActorModel, Id};
/// # let model = ActorModel::new((), ()).actor(vec![(Id::from(0), 7)]);
/// synod_tool::explore_actor_model(model, "127.0.0.1:3000")?;
/// # Ok::<(), std::io::Error>(())
/// ```
///
/// # Errors
///
/// Fails if `address` is not `IP:PORT` or `localhost:PORT`, or if it is in use.
pub fn explore_actor_model<A, C, H>(model: ActorModel<A, C, H>, address: &str) -> io::Result<()>
where
    A: Shareable + 'static,
    C: Clone + Send + Sync + 'static,
    H: History + 'static,
{
    let site = ModelSite::new(actor_navigator(model), type_name::<ActorModel<A, C, H>>());
    site.serve(address).map_err(|Refusal(why)| io::Error::other(why))
}

struct ModelSite {
    model: Arc<dyn AnyModel + Send>,
    title: String,
    properties: Vec<(&'static str, Kind)>,
    searches: Arc<Searches>,
}

impl ModelSite {
    fn new(model: Box<dyn AnyModel + Send>, type_name: &str) -> Self {
        let words = type_name.split_inclusive(|letter: char| !letter.is_alphanumeric() && letter != '_');
        let title = words.filter(|word| !word.ends_with(':')).collect();
        let properties = model.property_kinds().into_iter().chain([(NO_PANIC, Kind::Always)]).collect();
        ModelSite { model: model.into(), title, properties, searches: Arc::default() }
    }

    fn serve(self, address: &str) -> Result<(), Refusal> {
        self.model.replay(&[0]).ok_or_else(|| Refusal("the model has no initial state".to_string()))?;
        let (listener, address) = super::listen(super::parse(address, "address")?, "")?;
        super::announce(&self.title, address, &mut Output::standard());
        http::serve(Arc::new(self), listener)
    }

    fn replay(&self, path: &[usize]) -> Result<Replay, Refusal> {
        limit_steps(path.len())?;
        self.model.replay(path).ok_or_else(|| Refusal("This model has no run with these steps.".to_string()))
    }

    fn status(&self) -> Status {
        Status::of_model(&self.properties, &self.searches.known(NAME))
    }

    fn page(&self, path: &[usize], query: &str) -> Answer {
        let known = self.searches.known(NAME);
        if let Some(Ok(run)) = asked(query, "run")?.and_then(|property| known.runs.get(&property)) {
            return Ok(redirect(&run.places));
        }
        let replay = self.replay(path)?;
        let (frames, moves) = (frames::of(&replay, &self.properties), Move::choices(path));
        let mut page = Page::of_frames(&self.title, "a stateright model", moves, frames, &self.properties);
        (page.at, page.initial_states) = (asked(query, "at")?.unwrap_or(path.len() - 1), replay.initial_states);
        page.assumptions = known.report.map(|report| report.assumptions.clone()).unwrap_or_default();
        let status = Some(self.status());
        page.live = Some(Live { name: NAME, parameters: Vec::new(), system: &self.title, siblings: &[], status });
        Ok(html(&page.html()))
    }
}

impl Routes for ModelSite {
    fn get(&self, path: &[&str], query: &str) -> Answer {
        match path {
            ["" | "algorithms" | NAME] => self.page(&[0], query),
            [NAME, ".check"] => Ok(json(&self.status())),
            [NAME, ".frame", steps @ ..] => {
                Ok(json(&frames::of(&self.replay(&numbers(steps)?)?, &self.properties).pop().ok_or_else(not_found)?))
            }
            [NAME, steps @ ..] => self.page(&numbers(steps)?, query),
            _ => Err(not_found()),
        }
    }

    fn post(&self, path: &[&str], _query: &str) -> Answer {
        let model = self.model.clone();
        match path {
            [NAME, "search"] => self.searches.spawn(NAME, Box::new(move |search, _| check(&*model, search))),
            [NAME, "stop"] => self.searches.stop(NAME),
            _ => return Err(not_found()),
        }
        self.searches.wait(NAME, TIMEOUT);
        Ok(redirect(&[Move::Choice(0)]))
    }
}

fn check(model: &dyn AnyModel, search: &Search) -> Found {
    let (report, paths) = match model.search(&search.options()) {
        Ok(found) => found,
        Err(refused) => return Found::refused(refused.why),
    };
    let runs = paths.into_iter().zip(&report.properties).enumerate().filter_map(|(index, (path, property))| {
        Some((index, Ok(Run { places: Move::choices(&path?), continuation: property.trace.as_ref()?.continuation() })))
    });
    Found { runs: runs.collect(), report: Some(report), refused: None }
}

fn redirect(path: &[Move]) -> Response {
    routes::redirect(path.iter().fold(format!("/{NAME}"), |address, index| format!("{address}/{index}")))
}

fn not_found() -> Refusal {
    Refusal(format!("Expected the path of a run, such as /{NAME}/0/1."))
}

#[cfg(test)]
mod tests;
