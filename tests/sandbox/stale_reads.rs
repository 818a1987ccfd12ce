//! A stale read is answered only from a state that the cluster has had.

use crate::chain::Chain;
use synod::runtime::replica::{Error, Options, Replica, Replicated, Sandbox};

type Handle = Replica<(u64, String), u64>;

/// A replica of each kind of machine.
#[derive(Clone, Copy, Debug)]
enum Kind {
    Ordinary,
    Checkable,
    OnDisk,
}

const KINDS: [Kind; 3] = [Kind::Ordinary, Kind::Checkable, Kind::OnDisk];

struct Member {
    replica: Handle,
    ordinary: Option<Replicated<Chain>>,
}

impl Member {
    async fn open(kind: Kind, options: Options) -> Self {
        let machine = Chain::default();
        match kind {
            Kind::Ordinary => {
                let ordinary = Replicated::open(machine, options).await.unwrap();
                Member { replica: Replica::clone(&ordinary), ordinary: Some(ordinary) }
            }
            Kind::Checkable => Member { replica: Replica::open(machine, options).await.unwrap(), ordinary: None },
            Kind::OnDisk => Member { replica: Replica::open_on_disk(machine, options).await.unwrap(), ordinary: None },
        }
    }

    async fn stale_index(&self) -> Result<u64, Error> {
        match &self.ordinary {
            Some(ordinary) => Ok(ordinary.read_stale(()).await?.0),
            None => Ok(self.replica.read_stale((0, String::new())).await?.0),
        }
    }
}

async fn found(kind: Kind, sandbox: &Sandbox) -> [Member; 3] {
    let open = |id| Member::open(kind, sandbox.options(id));
    tokio::join!(open(0), open(1), open(2)).into()
}

#[tokio::test(start_paused = true)]
async fn a_later_member_answers_once_it_has_held_the_state() {
    for kind in KINDS {
        let sandbox = Sandbox::new(3);
        let founders = found(kind, &sandbox).await;
        founders[0].replica.propose((1, String::new())).await.unwrap();
        sandbox.partition([3]);
        let addresses = (0..4).map(|id| sandbox.address(id));
        let options = Options::new(sandbox.directory(3), 3, addresses).join(3);
        let new = sandbox.run(3, Member::open(kind, options)).await;
        assert!(matches!(new.stale_index().await, Err(Error::Unavailable(_))), "{kind:?}");

        sandbox.heal();
        founders[0].replica.add_voter(3, sandbox.address(3)).await.unwrap();
        assert_eq!(new.stale_index().await.unwrap(), 1, "{kind:?}");
        sandbox.partition([3]);
        assert_eq!(new.stale_index().await.unwrap(), 1, "{kind:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_founder_on_an_empty_disk_does_not_answer_from_its_initial_state() {
    for kind in KINDS {
        let sandbox = Sandbox::new(3);
        let founders = found(kind, &sandbox).await;
        founders[2].replica.propose((1, String::new())).await.unwrap();
        sandbox.crash(&founders[2].replica).await;
        sandbox.wipe(2);
        sandbox.partition([2]);
        let wiped = Member::open(kind, sandbox.options(2)).await;
        assert!(matches!(wiped.stale_index().await, Err(Error::Unavailable(_))), "{kind:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_replica_that_has_held_the_state_needs_no_majority_even_if_that_state_was_empty() {
    let sandbox = Sandbox::new(3);
    let founders = found(Kind::Ordinary, &sandbox).await;
    founders[2].replica.ready().await.unwrap();
    sandbox.partition([2]);
    assert_eq!(founders[2].stale_index().await.unwrap(), 0);

    sandbox.heal();
    founders[2].replica.propose((1, String::new())).await.unwrap();
    founders[2].replica.shutdown().await.unwrap();
    sandbox.partition([2]);
    let restarted = Member::open(Kind::Ordinary, sandbox.options(2)).await;
    assert_eq!(restarted.stale_index().await.unwrap(), 1);
}
