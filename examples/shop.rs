//! A shop that ships only paid orders and refunds those that are sold out. It calls the payment service and the
//! warehouse by RPC. Messages can be lost and any of the three can crash, so each command carries its order's ID and is
//! idempotent.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use synod::check::check;
use synod::link::rpc::{Answer, Call, Rpc};
use synod::stack::{Layer, Outputs, Stack};
use synod::stateright::actor::Id;
use synod::system::{Limit, Network, Processes, Script, System};

const PAYMENTS: usize = 1;
const WAREHOUSE: usize = 2;

type Order = u64;

/// The commands that the shop issues, one at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
enum Step {
    Charge,
    Dispatch,
    Refund,
}

/// The status of each order at the payment service and the warehouse. A late command has no effect.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Books {
    /// Whether the order is paid; if not, it was refunded.
    paid: BTreeMap<Order, bool>,
    /// Whether the order was dispatched; if not, it was sold out.
    dispatched: BTreeMap<Order, bool>,
}

fn apply(books: &mut Books, (step, order): &(Step, Order)) -> bool {
    match step {
        Step::Charge => *books.paid.entry(*order).or_insert(true),
        Step::Refund => books.paid.insert(*order, false).is_some(),
        Step::Dispatch => {
            let is_left = !books.dispatched.values().any(|dispatched| *dispatched); // there is one in stock
            *books.dispatched.entry(*order).or_insert(is_left)
        }
    }
}

#[derive(Clone)]
struct Shop {
    steps: [Step; 2], // the steps for each order, before a possible refund
}

impl Layer for Shop {
    type Request = Order;
    type Indication = (); // the order is done
    type RequestBelow = Call<(Step, Order)>;
    type IndicationBelow = Answer<bool>;
    type State = BTreeMap<Order, Step>; // the current step of each open order
    type Storage = BTreeMap<Order, Step>;
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, stored: Option<&Self::Storage>, out: &mut Outputs<Self>) -> Self::State {
        let open = stored.cloned().unwrap_or_default();
        open.iter().for_each(|(order, step)| call(*order, *step, out));
        open
    }

    fn on_request(&self, _: Id, open: &mut Self::State, order: Order, out: &mut Outputs<Self>) {
        open.insert(order, self.steps[0]);
        out.save(open.clone());
        call(order, self.steps[0], out);
    }

    fn on_indication(&self, _: Id, open: &mut Self::State, answer: Answer<bool>, out: &mut Outputs<Self>) {
        let Answer::Returned { number: order, output } = answer else { return };
        let next = match open.remove(&order) {
            Some(step) if step == self.steps[0] => Some(self.steps[1]),
            Some(Step::Dispatch) if !output => Some(Step::Refund),
            _ => None,
        };
        open.extend(next.map(|step| (order, step)));
        out.save(open.clone());
        match next {
            Some(step) => call(order, step, out),
            None => out.indicate(()),
        }
    }
}

fn call(order: Order, step: Step, out: &mut Outputs<Shop>) {
    let to = Id::from(if step == Step::Dispatch { WAREHOUSE } else { PAYMENTS });
    out.request(Call { to, number: order, command: (step, order) });
}

type Process = Stack<Shop, Rpc<Books, (Step, Order), bool>>;

/// The records of the payment service or the warehouse.
fn books(processes: &Processes<'_, Process>, whose: usize) -> Books {
    let saved = processes.get(Id::from(whose)).storage.as_ref().and_then(|saved| saved.below.as_ref());
    saved.map(|saved| saved.machine.clone()).unwrap_or_default()
}

/// Two orders for an item with one unit in stock.
fn system(steps: [Step; 2]) -> System<Process> {
    let process = Stack::new(Shop { steps }, Rpc::at_least_once(Books::default(), apply));
    System::new(vec![process; 3])
        .network(Network::unordered().fair_loss().duplication(Limit::Unlimited))
        .crash_recovery(1)
        .fair_recovery()
        .script(0, Script::at_any_time([1, 2]))
        .always("nothing is dispatched unpaid")
        .processes(|p| {
            let (paid, dispatched) = (books(&p, PAYMENTS).paid, books(&p, WAREHOUSE).dispatched);
            dispatched.iter().all(|(order, is_sent)| !is_sent || paid.get(order) == Some(&true))
        })
        .finally("what is paid is dispatched, or the money goes back")
        .processes(|p| {
            let (paid, dispatched) = (books(&p, PAYMENTS).paid, books(&p, WAREHOUSE).dispatched);
            paid.iter().all(|(order, is_paid)| dispatched.get(order) == Some(is_paid))
        })
        .sometimes("one is dispatched, and one refunded")
        .processes(|p| books(&p, PAYMENTS).paid.into_values().eq([false, true]))
        .sometimes_each_fault()
}

fn main() {
    println!("{}", check(&system([Step::Dispatch, Step::Charge])).violated("nothing is dispatched unpaid"));
    println!("{}", check(&system([Step::Charge, Step::Dispatch])).verified());
}
