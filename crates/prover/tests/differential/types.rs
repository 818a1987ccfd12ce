//! Random types and literals. `rules` describes the notation.

use std::collections::BTreeMap;

pub struct Random {
    /// The state of SplitMix64, so that a seed means the same batch everywhere.
    pub seed: u64,
    /// Whether to use the module Integers. Without it, the prover translates arithmetic differently.
    pub is_signed: bool,
    /// Whether to generate only what the prover supports.
    pub is_for_prover: bool,
}

/// The types for which `T`, `U` and `K` stand.
pub type Bindings = BTreeMap<&'static str, String>;

/// Splits off the first type.
fn first(types: &str) -> (&str, &str) {
    let (mut missing, mut end) = (1, 0);
    for word in types.split(' ') {
        missing += match word {
            "Fun" | "Rec" | "Pair" => 1,
            "Set" | "Seq" | "Step" => 0,
            _ => -1,
        };
        end += word.len() + 1;
        if missing == 0 {
            break;
        }
    }
    (&types[..end - 1], types.get(end..).unwrap_or_default())
}

/// Returns a type's constructor and its arguments, which are empty if it has fewer than two.
fn parts(of: &str) -> (&str, &str, &str) {
    let (head, rest) = of.split_once(' ').unwrap_or((of, ""));
    let (a, b) = first(rest);
    (head, a, b)
}

pub fn matched(pattern: &'static str, mut of: &str) -> Option<Bindings> {
    let mut bindings = Bindings::new();
    for word in pattern.split(' ') {
        let (next, rest) = first(of);
        of = match word {
            "K" if !matches!(next, "Int" | "Node") => return None,
            "T" | "U" | "K" if next.starts_with("Step") => return None,
            "T" | "U" | "K" => (bindings.entry(word).or_insert(next.into()) == next).then_some(rest)?,
            _ => of.strip_prefix(word)?.trim_start(),
        };
    }
    Some(bindings)
}

/// Returns the type as a TLA+ set, if a variable can have it.
pub fn declared(of: &str) -> Option<String> {
    Some(match parts(of) {
        ("Bool", ..) => "BOOLEAN".into(),
        ("Int", ..) => "Number".into(),
        ("Str", ..) => r#"{"a", "b", "c"}"#.into(),
        ("Node", ..) => "Node".into(),
        ("Set", a, _) => match parts(a) {
            ("Pair", a, b) => format!(r"SUBSET (({}) \X ({}))", declared(a)?, declared(b)?),
            ("Set" | "Seq" | "Fun", ..) => return None,
            _ => format!("SUBSET {}", declared(a)?),
        },
        ("Seq", a, _) => format!("Seq({})", declared(a)?),
        ("Fun", "Node", b) => format!("[Node -> {}]", declared(b)?),
        ("Rec", a, b) => format!("[a : {}, b : {}]", declared(a)?, declared(b)?),
        _ => return None,
    })
}

impl Random {
    pub fn below(&mut self, limit: usize) -> usize {
        self.seed = self.seed.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let z = (self.seed ^ (self.seed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((z ^ (z >> 31)) % limit as u64) as usize
    }

    pub fn pick<T: Clone>(&mut self, items: &[T]) -> T {
        items[self.below(items.len())].clone()
    }

    /// Returns a type with at most `depth` nested constructors.
    pub fn some_type(&mut self, depth: usize) -> String {
        if depth == 0 || self.below(3) == 0 {
            return self.pick(&["Int", "Int", "Int", "Bool", "Bool", "Node", "Str"]).into();
        }
        match self.pick(&["Set", "Set", "Seq", "Fun Int", "Fun Node", "Rec", "Pair"]) {
            head @ ("Rec" | "Pair") => format!("{head} {} {}", self.some_type(depth - 1), self.some_type(0)),
            head => format!("{head} {}", self.some_type(depth - 1)),
        }
    }

    /// Replaces the variables of a pattern, after choosing types for those that have none.
    pub fn instance(&mut self, pattern: &'static str, bindings: &mut Bindings) -> String {
        let each = pattern.split(' ').map(|word| match word {
            "K" => bindings.entry(word).or_insert_with(|| self.pick(&["Int", "Node"]).into()).clone(),
            "T" | "U" => {
                let depth = self.below(2);
                bindings.entry(word).or_insert_with(|| self.some_type(depth)).clone()
            }
            _ => word.into(),
        });
        each.collect::<Vec<_>>().join(" ")
    }

    pub fn literal(&mut self, of: &str) -> String {
        let length = self.pick(&[0, 1, 1, 2, 2, 2, 3, 3]);
        let mut list = |of| (0..length).map(|_| self.literal(of)).collect::<Vec<_>>().join(", ");
        match parts(of) {
            ("Set", a, _) => format!("{{{}}}", list(a)),
            ("Seq", a, _) => format!("<<{}>>", list(a)),
            ("Bool", ..) => self.pick(&["TRUE", "FALSE"]).into(),
            ("Int", ..) if self.is_signed && self.below(4) == 0 => self.pick(&["(-1)", "(-2)", "(-3)"]).into(),
            ("Int", ..) => self.pick(&["0", "1", "1", "2", "2", "3"]).into(),
            ("Str", ..) => self.pick(&[r#""a""#, r#""b""#, r#""c""#]).into(),
            ("Node", ..) => self.pick(&["n1", "n2"]).into(),
            ("Fun", "Node", b) => format!("(n1 :> {} @@ n2 :> {})", self.literal(b), self.literal(b)),
            ("Fun", a, b) => format!("({} :> {} @@ 1 :> {})", self.literal(a), self.literal(b), self.literal(b)),
            ("Rec", a, b) => format!("[a |-> {}, b |-> {}]", self.literal(a), self.literal(b)),
            ("Pair", a, b) => format!("<<{}, {}>>", self.literal(a), self.literal(b)),
            _ => unreachable!("`{of}` has no literal"),
        }
    }
}
