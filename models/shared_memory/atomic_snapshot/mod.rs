//! The systems of [`synod::shared_memory::atomic_snapshot`].

mod endless;
mod protocol;

use stateright::actor::Id;
use synod::consistency::Operation::{Read, Write};
use synod::consistency::{Call, HistoryChecker, Linearizable, Object};
use synod::event::Module;
use synod::quorum::Majority;
use synod::register::abd::Abd;
use synod::register::{Indication, Request};
use synod::shared_memory::atomic_snapshot::{AtomicSnapshot, Segment, State, View};
use synod::shared_memory::single_copy::{Cells, Message, SingleCopy};
use synod::stack::{Keyed, Many, Stack};
use synod::system::{Faults, Observation, Script, System, history};
use synod_models_common::register::properties::EVENTUALLY;
use synod_models_common::register::runs;
use synod_models_common::register::runs::{PAIR, Scripts};
use synod_models_common::register::spec::{ATOMIC, History, held};
use synod_models_common::register::{Value, numbered};
use synod_testkit::Algorithm;
use synod_testkit::conformance::{Suite, value};
use synod_testkit::view::Picture;

/// Returns the registry entry for the atomic snapshot.
pub fn algorithm() -> Algorithm {
    Algorithm::new("atomic_snapshot")
        .family("shared_memory")
        .summary("atomic snapshot over registers: a scan returns all writers' values at a single instant")
        .cases(Systems::all())
        .cases(endless::Systems::all())
        .conformance("AtomicSnapshot.tla", suite)
        .known_as("atomic snapshot object", &["snapshot-object"])
        .view(|p| Picture::new("client").rows(p, &["request", "scan"]))
}

const WRITERS: usize = 2;

/// Each writer updates once, and a third process scans.
const ONCE: Scripts = &[&[Write(1)], &[Write(2)], &[Read]];
/// The first writer updates twice, so that a scan can borrow its view.
const TWICE: Scripts = &[&[Write(1), Write(3)], &[Write(2)], &[Read]];
/// The second writer updates twice, and its values decrease.
const SECOND_TWICE: Scripts = &[&[Write(1)], &[Write(3), Write(2)], &[Read]];

systems! {
    /// two processes update, a third scans, and a fourth hosts the base registers; a writer may crash
    two_writers_one_scanner: verified(
        10_211, checked(asking(group(3), ONCE)).crash_stop(Faults::at_most(1).among([0])),
    );
    /// one writer updates twice, so that a scan may borrow its view
    scan_borrows_view: verified(57_409, checked(asking(group(3), TWICE)));
    /// the second writer updates twice, so that a scan may borrow its view; the first hosts the base registers
    scan_borrows_second_writers_view: verified(11_028, checked(asking(group(0), SECOND_TWICE)));
    /// both writers update and scan, and one may crash: the other's operations eventually complete
    writers_also_scan: verified(1_788, writers_scan());
    /// requests arrive while another is pending
    overlapping_requests: verified(150, hurried());
    /// one writer updates repeatedly: a scan still completes within three collects
    wait_free_scan: verified(504, wait_free());
    /// a process that is not a writer refuses an update, and scans twice
    write_by_reader: verified(20, checked(asking(group(3), &[&[], &[], &[Write(1), Read, Read]])));
    /// two processes over ABD registers: one updates and one scans
    over_abd_registers: verified(203, on_abd());
    /// the host of the base registers crashes: expects that an operation never completes
    memory_host_crashes: violated(
        25, "termination", 3, checked(asking(group(3), PAIR)).crash_stop(Faults::at_most(1).among([3])),
    );
    /// three processes scan and update at random, and two of them may crash
    soak: soak(soaked());
}

/// Returns the checks of conformance to the protocol, and of the indications to `Histories.tla`.
pub fn suite() -> Suite {
    let recording = |owner, scripts| {
        let system = asking(group(owner), scripts).observing(History::default(), |history, seen| match seen {
            Observation::Request { process, request } => {
                history.call(*process, update(*process, request).map(|(writer, value)| (writer + 1, value)));
            }
            Observation::Indication { process, indication } => history.answer(*process, view(indication)),
            _ => {}
        });
        held(ATOMIC, system).constant("Cells", value::number(WRITERS))
    };
    let problem = Suite::of(recording(1, ONCE).taking(140), recording(0, TWICE));
    protocol::suite().and(problem)
}

trait Scanning: Module<Request = Request<Value>, Indication = Indication<View<Value>>> {}
impl<A: Module<Request = Request<Value>, Indication = Indication<View<Value>>>> Scanning for A {}

type Process = Stack<AtomicSnapshot<Value>, Cells<Id, Segment<Value>>>;

fn group(owner: usize) -> Vec<Process> {
    vec![Stack::new(AtomicSnapshot::new(WRITERS), SingleCopy::cells(Id::from(owner))); 4]
}

fn asking<A: Scanning>(actors: Vec<A>, scripts: Scripts) -> System<A> {
    (0..).zip(scripts).fold(System::new(actors), |system, (process, script)| {
        system.script(
            process,
            Script::in_turn(numbered(script), |request, answer: &A::Indication| request.number() == answer.number()),
        )
    })
}

/// The sequential snapshot object.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Memory(View<Value>);

impl Object for Memory {
    /// The writer and the value of an update; `None` for a scan.
    type Operation = Option<(usize, Value)>;
    type Answer = View<Value>;

    fn apply(&mut self, operation: &Self::Operation) -> View<Value> {
        let Some((writer, value)) = *operation else { return self.0.clone() };
        if let Some(cell) = self.0.get_mut(writer) {
            *cell = Some(value);
        }
        View::new()
    }

    fn changes_nothing(operation: &Self::Operation) -> bool {
        operation.is_none()
    }
}

fn update(process: Id, request: &Request<Value>) -> Option<(usize, Value)> {
    if let Request::Write { value, .. } = request { Some((usize::from(process), *value)) } else { None }
}

fn view(answer: &Indication<View<Value>>) -> View<Value> {
    if let Indication::Value { value: Some(view), .. } = answer { view.clone() } else { View::new() }
}

/// Adds the properties that do not depend on the base registers. `layer` selects the snapshot's state.
fn linearizable<A: Scanning>(
    system: System<A>,
    layer: fn(&A::State) -> &State<Value>,
) -> System<A, Linearizable<Memory>> {
    system
        .observing(Linearizable::new(Memory(vec![None; WRITERS])), |judge, seen| match *seen {
            Observation::Request { process, ref request } => {
                judge.call(Call { process, number: request.number() }, update(process, request))
            }
            Observation::Indication { process, indication: Indication::Refused { number, .. } } => {
                judge.refuse(Call { process, number })
            }
            Observation::Indication { process, ref indication } => {
                judge.answer(Call { process, number: indication.number() }, view(indication))
            }
            Observation::Crash { process } => judge.crash(process),
            _ => {}
        })
        .always("atomicity")
        .history(HistoryChecker::is_satisfied)
        .always("a scan ends when a writer has updated twice")
        .processes(move |p| {
            let mut scans = p.states().filter_map(|(_, state)| layer(state).scan.as_ref());
            scans.all(|scan| {
                let mut counts = scan.first.iter().zip(&scan.last);
                scan.first.len() == scan.last.len() && counts.all(|(first, last)| (*first..first + 2).contains(last))
            })
        })
        .always("no process is busy without a pending operation")
        .everything(move |view| {
            !view.history.is_idle() || view.processes.states().all(|(_, state)| layer(state).request.is_none())
        })
        .finally("termination")
        .history(HistoryChecker::is_idle)
        .sometimes("an operation is pending")
        .history(|judge| !judge.is_idle())
}

/// Adds all invariants to a system on a single copy.
fn checked(system: System<Process>) -> System<Process, Linearizable<Memory>> {
    linearizable(system, |state| &state.layer).always("an update increments its writer's count").everything(|view| {
        view.messages.iter().all(|envelope| match (&envelope.message, view.processes.get(envelope.to).state()) {
            (Message::Invoke(Keyed { key, what: Request::Write { value, .. } }), Some(host)) => {
                *key == envelope.from && value.updates == host.below.get(key).map_or(0, |cell| cell.updates) + 1
            }
            _ => true,
        })
    })
}

fn on_abd() -> System<impl Scanning, Linearizable<Memory>> {
    let process = Stack::new(AtomicSnapshot::new(WRITERS), Many::new(Abd::many_writers(Majority::new(2))));
    linearizable(asking(vec![process; 2], PAIR), |state| &state.layer)
        .durable(|state, saved| saved.and_then(|saved| saved.below.as_deref()) == Some(&state.below.stored))
}

fn writers_scan() -> System<Process, Linearizable<Memory>> {
    checked(asking(group(3), &[&[Write(1), Read], &[Read, Write(2)]]))
        .crash_stop(Faults::at_most(1).among([0]))
        .without_property("termination")
        .leads_to(EVENTUALLY, history(|judge: &Linearizable<_>| !judge.is_idle()), history(HistoryChecker::is_idle))
}

fn hurried() -> System<Process, Linearizable<Memory>> {
    checked(System::new(group(3)).script(0, Script::at_any_time(numbered(&[Write(1), Read, Write(2), Read]))))
}

fn wait_free() -> System<Process, Linearizable<Memory>> {
    let reads = 3 * WRITERS as u64;
    checked(asking(group(0), &[&[Write(1), Write(2), Write(3), Write(4)], &[Read]]))
        .always("a scan takes three collects at most")
        .processes(move |p| p.get(Id::from(1)).state().is_some_and(|state| state.layer.accesses <= reads))
        .sometimes("a scan takes three collects")
        .processes(move |p| p.get(Id::from(1)).state().is_some_and(|state| state.layer.accesses == reads))
}

fn soaked() -> System<Process, Linearizable<Memory>> {
    let script = |id| Script::choosing(runs::reads_or_writes(id)).waiting_for(|_, _| true);
    let system = (0..3).fold(System::new(group(3)), |system, id| system.script(id, script(id)));
    checked(system).crash_stop(Faults::at_most(2).among(0..3))
}
