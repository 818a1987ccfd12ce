//! The derive and the macro do the same to the same types, down to the shapes.

use super::Renaming;
use stateright::actor::Id;

mod derived {
    use crate::rename::Rename;
    use stateright::actor::Id;
    use std::collections::BTreeMap;

    #[derive(Debug, Rename)]
    pub struct State<C> {
        pub leader: Option<Id>,
        #[rename(indexed)]
        pub acknowledged: Vec<u64>,
        #[rename(sorted)]
        pub voters: Vec<Id>,
        #[rename(each_sorted)]
        pub friends: BTreeMap<Id, Vec<Id>>,
        #[rename(unchanged)]
        pub title: &'static str,
        pub inbox: Vec<Message<C>>,
    }

    #[derive(Debug, Rename)]
    pub enum Message<C> {
        Nothing,
        Named(Id, #[rename(indexed)] Vec<C>),
        Asked { by: Id, about: C },
    }

    #[derive(Debug, Rename)]
    pub struct Unit;
}

mod listed {
    use stateright::actor::Id;
    use std::collections::BTreeMap;

    #[derive(Debug)]
    pub struct State<C> {
        pub leader: Option<Id>,
        pub acknowledged: Vec<u64>,
        pub voters: Vec<Id>,
        pub friends: BTreeMap<Id, Vec<Id>>,
        pub title: &'static str,
        pub inbox: Vec<Message<C>>,
    }
    crate::rename! {
        struct State<C> {
            leader, acknowledged: indexed, voters: sorted, friends: each_sorted, title: unchanged, inbox,
        }
    }

    #[derive(Debug)]
    pub enum Message<C> {
        Nothing,
        Named(Id, Vec<C>),
        Asked { by: Id, about: C },
    }
    crate::rename! { enum Message<C> { Nothing, Named(id, entries: indexed), Asked { by, about } } }

    #[derive(Debug)]
    pub struct Unit;
    crate::rename! { struct Unit }
}

/// Returns a renamed value of either module as text, and its shape.
macro_rules! renamed {
    ($module:ident, $renaming:expr) => {{
        use super::Rename;
        use $module::{Message, State, Unit};
        let [zero, one, two] = [0, 1, 2].map(Id::from);
        let inbox =
            vec![Message::Nothing, Message::Named(two, vec!['a', 'b', 'c']), Message::Asked { by: one, about: 'd' }];
        let state = State {
            leader: Some(zero),
            acknowledged: vec![7, 8, 9],
            voters: vec![zero, one],
            friends: [(one, vec![one, two]), (two, vec![])].into(),
            title: "state",
            inbox,
        };
        let mut text = String::new();
        let shape = $renaming.shape_of(|to| text = format!("{:?} {:?}", state.rename(to), Unit.rename(to)));
        (text, shape)
    }};
}

#[test]
fn derive_and_macro_agree() {
    for renaming in [Renaming::identity(3), Renaming::swapping(3, Id::from(0), Id::from(2))] {
        assert_eq!(renamed!(derived, renaming), renamed!(listed, renaming));
    }
}

#[test]
fn fields_are_renamed_as_their_attributes_say() {
    let (text, _) = renamed!(derived, Renaming::swapping(3, Id::from(0), Id::from(2)));
    let expected = "State { leader: Some(Id(2)), acknowledged: [9, 8, 7], voters: [Id(1), Id(2)], \
        friends: {Id(0): [], Id(1): [Id(0), Id(1)]}, title: \"state\", \
        inbox: [Nothing, Named(Id(0), ['c', 'b', 'a']), Asked { by: Id(1), about: 'd' }] } Unit";
    assert_eq!(text, expected);
}
