//! A workload for snapshots: a process that pays its coins to the next process, one at a time and at any time. On
//! request, it pays one coin to a process of its choice.

use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::time::Duration;
use synod::event::{Emit, Event, others};
use synod::rename::Rename;
use synod::stateright::actor::{Actor, Id, Out};

/// A process that holds coins.
#[derive(Clone, Debug)]
pub struct Purse {
    /// The number of processes.
    pub processes: usize,
    /// The initial number of coins.
    pub coins: u8,
}

/// A message that transfers one coin.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Coin;

impl Actor for Purse {
    type Msg = Event<(), (), Coin>;
    /// How many coins there are in the purse.
    type State = u8;
    type Storage = ();
    /// Triggers a payment.
    type Timer = ();
    /// The recipient of a payment.
    type Random = Id;

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> u8 {
        pay_later(self.coins, out);
        self.coins
    }

    fn on_msg(&self, id: Id, coins: &mut Cow<u8>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(()) => out.choose_random("payee", others(self.processes, id).collect()),
            Event::Wire(Coin) => {
                *coins.to_mut() += 1;
                pay_later(**coins, out);
            }
            Event::Indication(()) => {}
        }
    }

    fn on_timeout(&self, id: Id, coins: &mut Cow<u8>, _timer: &(), out: &mut Out<Self>) {
        pay(Id::from((usize::from(id) + 1) % self.processes), coins, out);
    }

    fn on_random(&self, _id: Id, coins: &mut Cow<u8>, payee: &Id, out: &mut Out<Self>) {
        if **coins > 0 {
            pay(*payee, coins, out);
        }
    }
}

fn pay(payee: Id, coins: &mut Cow<u8>, out: &mut Out<Purse>) {
    out.wire(payee, Coin);
    *coins.to_mut() -= 1;
    pay_later(**coins, out);
}

fn pay_later(coins: u8, out: &mut Out<Purse>) {
    if coins > 0 {
        out.set_timer((), Duration::ZERO..Duration::ZERO);
    } else {
        out.cancel_timer(());
    }
}
