//! Expands the rules into random expressions and actions.

use std::collections::BTreeSet;

use crate::rules::{PROVABLE, RULES};
use crate::types::{Bindings, Random, declared, matched};

/// One expression, written twice. An undefined expression would stop TLC, so its text calls `Undefined` instead.
#[derive(Clone, Default)]
pub struct Text {
    pub prover: String,
    pub tlc: String,
}

impl Text {
    fn push(&mut self, both: &str) {
        self.prover += both;
        self.tlc += both;
    }

    fn append(&mut self, other: &Self) {
        self.prover += &other.prover;
        self.tlc += &other.tlc;
    }

    fn of(both: &str) -> Self {
        Self { prover: both.into(), tlc: both.into() }
    }
}

pub const VARIABLES: [&str; 3] = ["p", "q", "r"];

#[derive(Clone, PartialEq)]
pub struct State {
    /// The type and the value of each variable.
    variables: [(String, String); 3],
    pub is_signed: bool,
}

impl State {
    pub fn new(random: &mut Random) -> Self {
        let variables = [0, 1, 2].map(|depth| {
            let of = std::iter::repeat_with(|| random.some_type(depth)).find(|of| declared(of).is_some()).unwrap();
            let value = random.literal(&of);
            (of, value)
        });
        Self { variables, is_signed: random.is_signed }
    }

    /// Returns a state with the same types.
    pub fn another(&self, random: &mut Random) -> Self {
        Self { variables: self.variables.each_ref().map(|(of, _)| (of.clone(), random.literal(of))), ..*self }
    }

    pub fn formula(&self) -> String {
        let each = VARIABLES.iter().zip(&self.variables).map(|(name, (_, value))| format!("{name} = {value}"));
        each.collect::<Vec<_>>().join(r" /\ ")
    }

    pub fn types(&self) -> String {
        let each = VARIABLES
            .iter()
            .zip(&self.variables)
            .map(|(name, (of, _))| format!(r"{name} \in {}", declared(of).unwrap()));
        each.collect::<Vec<_>>().join(r" /\ ")
    }
}

/// An expression or action, named `Case{number}`, and the state in which it is evaluated.
pub struct Case {
    pub number: usize,
    pub state: State,
    pub is_action: bool,
    /// One line, which also defines the operators that the case calls.
    pub definitions: Text,
    /// The indexes of the rules that it uses.
    pub rules: BTreeSet<usize>,
}

#[derive(Clone)]
struct Name {
    text: String,
    of: String,
    is_global: bool,
    can_be_primed: bool,
}

#[derive(Clone, Default)]
struct Scope {
    names: Vec<Name>,
    /// TLA+ forbids shadowing within a definition, but each definition uses the same names.
    next_name: usize,
    allows_primes: bool,
    /// The variable that a `Step` assigns.
    target: &'static str,
}

struct Generator<'a> {
    random: &'a mut Random,
    case: Case,
    operators: usize,
}

impl Case {
    /// Returns a case that starts with this rule.
    pub fn new(random: &mut Random, number: usize, state: &State, rule: usize) -> Self {
        let is_action = needs_action(rule);
        let case = Self { number, state: state.clone(), is_action, definitions: Text::default(), rules: [].into() };
        let global =
            |text: &str, of: &str| Name { text: text.into(), of: of.into(), is_global: true, can_be_primed: true };
        let mut scope = Scope { names: vec![global("Max", "Int"), global("Node", "Set Node")], ..Scope::default() };
        let variables = VARIABLES.iter().zip(&state.variables);
        scope.names.extend(variables.map(|(name, (of, _))| Name { can_be_primed: false, ..global(name, of) }));
        let depth = random.pick(&[0, 1, 1, 2]);
        let mut generator = Generator { random, case, operators: 0 };
        let body = match is_action {
            true => generator.action(rule, scope, depth.min(1)),
            false => generator.rule(rule, Bindings::new(), &scope, depth),
        };
        generator.define(&format!("Case{number} =="), &body);
        generator.case
    }
}

pub fn usable_rules(&Random { is_signed, is_for_prover, .. }: &Random) -> impl Iterator<Item = usize> + use<> {
    (0..if is_for_prover { PROVABLE.len() } else { RULES.len() })
        .filter(move |rule| is_signed || !RULES[*rule].1.starts_with('-') && !RULES[*rule].1.ends_with("Int"))
}

fn has_prime(rule: usize) -> bool {
    RULES[rule].1.contains("primed")
}

fn needs_action(rule: usize) -> bool {
    RULES[rule].0 == "Step T" || has_prime(rule)
}

impl Generator<'_> {
    fn define(&mut self, head: &str, body: &Text) {
        self.case.definitions.push(&format!(" {head} "));
        self.case.definitions.append(body);
    }

    /// Assigns each variable in turn, and uses the rule for the last one. Each may read the earlier ones with a prime.
    fn action(&mut self, rule: usize, mut scope: Scope, depth: usize) -> Text {
        let (mut text, start) = (Text::of("TRUE"), self.random.below(3));
        for turn in 0..3 {
            let index = (start + turn) % 3;
            let of = self.case.state.variables[index].0.clone();
            scope.target = VARIABLES[index];
            text.push(r" /\ ");
            text.append(&match turn {
                2 if !has_prime(rule) => self.rule(rule, [("T", of)].into(), &scope, depth),
                _ => self.expression(&format!("Step {of}"), &scope, turn.min(1)),
            });
            scope.allows_primes = true;
            scope.names.iter_mut().for_each(|name| name.can_be_primed |= name.text == VARIABLES[index]);
        }
        if has_prime(rule) {
            text.push(r" /\ TRUE = ");
            text.append(&self.rule(rule, matched(RULES[rule].0, "Bool").unwrap(), &scope, depth + 1));
        }
        text
    }

    fn expression(&mut self, of: &str, scope: &Scope, depth: usize) -> Text {
        if depth == 0 {
            return self.leaf(of, scope);
        }
        let usable = usable_rules(self.random).filter(|rule| scope.allows_primes || !has_prime(*rule));
        let mut rules: Vec<_> = usable.filter_map(|rule| Some((rule, matched(RULES[rule].0, of)?))).collect();
        // The rules for any type would otherwise outnumber those for this one.
        if self.random.below(2) == 0 && rules.iter().any(|(rule, _)| RULES[*rule].0 != "T") {
            rules.retain(|(rule, _)| RULES[*rule].0 != "T");
        }
        let (rule, bindings) = self.random.pick(&rules);
        self.rule(rule, bindings, scope, depth - 1)
    }

    fn leaf(&mut self, of: &str, scope: &Scope) -> Text {
        if let Some(of) = of.strip_prefix("Step ") {
            return Text::of(&format!("({}' = {})", scope.target, self.leaf(of, scope).prover));
        }
        let names: Vec<_> = scope.names.iter().filter(|name| name.of == of).collect();
        let name = match (names.last(), self.random.below(4)) {
            (None, _) | (_, 0) => return Text::of(&self.random.literal(of)),
            (Some(innermost), 1) if !innermost.is_global => innermost,
            _ => self.random.pick(&names),
        };
        let is_primed = scope.allows_primes && name.can_be_primed && self.random.below(2) == 0;
        Text::of(&if is_primed { format!("({}')", name.text) } else { name.text.clone() })
    }

    fn rule(&mut self, rule: usize, mut bindings: Bindings, scope: &Scope, depth: usize) -> Text {
        self.case.rules.insert(rule);
        let (result, template, condition) = RULES[rule];
        let mut holes = Vec::new();
        let text = self.expand(template, &mut holes, &mut bindings, scope, depth);
        if condition.is_empty() {
            return text;
        }
        let condition = self.expand(condition, &mut holes, &mut bindings, scope, depth);
        let result = self.random.instance(result, &mut bindings);
        let other = self.random.literal(&result);
        let tlc = |other: &str| format!("(IF {} THEN {} ELSE {other})", condition.tlc, text.tlc);
        match self.random.below(2) {
            0 => Text { tlc: tlc(&format!("Undefined({}, {other})", self.case.number)), prover: text.prover },
            _ => Text {
                tlc: tlc(&other),
                prover: format!("(IF {} THEN {} ELSE {other})", condition.prover, text.prover),
            },
        }
    }

    fn expand(
        &mut self,
        template: &'static str,
        holes: &mut Vec<Text>,
        bindings: &mut Bindings,
        scope: &Scope,
        depth: usize,
    ) -> Text {
        let mut pieces = template.split('$');
        let mut text = Text::of(&format!("({}", pieces.next().unwrap()));
        for piece in pieces {
            let (mark, mut rest) = piece.split_at(1);
            match mark {
                "x" | "y" => text.push(&scope.name(mark)),
                "v" => text.push(scope.target),
                "(" => {
                    let hole;
                    (hole, rest) = rest.split_once(')').unwrap();
                    holes.push(self.hole(hole, bindings, scope, depth));
                    text.append(holes.last().unwrap());
                }
                digit => text.append(&holes[digit.parse::<usize>().unwrap() - 1]),
            }
            text.push(rest);
        }
        text.push(")");
        text
    }

    fn hole(&mut self, hole: &'static str, bindings: &mut Bindings, outer: &Scope, depth: usize) -> Text {
        let mut items = hole.split(", ");
        let of = self.random.instance(items.next().unwrap(), bindings);
        let (mut outer, mut top_level) = (outer.clone(), None);
        for item in items {
            if item == "primed" {
                outer.names.retain(|name| name.can_be_primed);
                outer.allows_primes = false;
            } else if item == "unprimed" {
                outer.names.retain(|name| name.is_global);
                outer.allows_primes = false;
            } else if item == "operator" || item == "instance" {
                outer.names.retain(|name| name.is_global);
                (outer.next_name, top_level) = (0, Some(item));
                outer.allows_primes &= item == "operator";
            } else {
                let text = outer.name(&item[..1]);
                let of = self.random.instance(&item[3..], bindings);
                outer.names.retain(|name| name.text != text);
                outer.names.push(Name { text, of, is_global: false, can_be_primed: &item[1..2] == ":" });
            }
        }
        let body = self.expression(&of, &Scope { next_name: outer.next_name + 1, ..outer }, depth);
        let Some(kind) = top_level else { return body };
        self.operators += 1;
        let name = format!("Op{}_{}", self.case.number, self.operators);
        let head = if kind == "operator" { "(x0, y0) ==" } else { " == INSTANCE Inner WITH v <-" };
        self.define(&format!("{name}{head}"), &body);
        Text::of(&name)
    }
}

impl Scope {
    fn name(&self, letter: &str) -> String {
        if letter == "@" { letter.into() } else { format!("{letter}{}", self.next_name) }
    }
}
