//! Resolves the names in an expression. Like SANY, it refuses a name that is unknown, hides another, or has the wrong
//! number of arguments.

use super::node::{Binder, Bound, CHAINED, Kind, Name, Node};
use crate::error::{Error, Result};
use crate::modules::{Modules, Scope, Target};
use crate::standard::canonical;
use crate::units;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use tla_eval::{State, Value};
use tla_syntax::token::Op;
use tla_syntax::{Def, ExceptPath, Expr, Param, QuantKind};

/// The place of a local name.
struct Local {
    frame: usize,
    slot: usize,
    /// The arity of each parameter.
    parameters: Vec<usize>,
}

/// The names in the `LET`s of a declaration that their own bodies may use. The syntax tree does not show them.
struct Recursive<'m> {
    declared: BTreeSet<&'m str>,
    functions: BTreeSet<&'m str>,
}

pub struct Compiler<'m, 'c> {
    modules: &'m Modules,
    constants: &'c State,
    within: usize,
    /// The names that have been declared in each open frame.
    frames: Vec<Vec<&'m str>>,
    /// The places of each of these names, the innermost last. Only `@` can have several.
    locals: BTreeMap<&'m str, Vec<Local>>,
    /// By the index of the declaration.
    recursive: BTreeMap<usize, Rc<Recursive<'m>>>,
    literals: Vec<Value>,
}

fn unsupported<'m>(what: &str) -> Kind<'m> {
    Kind::Unsupported(Error::new(format!("{what} is not supported")))
}

impl<'m, 'c> Compiler<'m, 'c> {
    pub fn new(modules: &'m Modules, constants: &'c State) -> Self {
        Compiler {
            modules,
            constants,
            within: 0,
            frames: Vec::new(),
            locals: BTreeMap::new(),
            recursive: BTreeMap::new(),
            literals: Vec::new(),
        }
    }

    /// Selects the declaration in whose scope expressions are read.
    pub fn within(&mut self, declaration: usize) -> &mut Self {
        self.within = declaration;
        self
    }

    /// Adds a literal, and returns its index.
    pub fn literal(&mut self, value: Value) -> usize {
        self.literals.push(value);
        self.literals.len() - 1
    }

    pub fn into_literals(self) -> Vec<Value> {
        self.literals
    }

    fn scope(&self) -> &'m Scope {
        &self.modules.scopes[self.modules.declarations[self.within].scope]
    }

    fn refuse<T>(&self, name: &str, problem: &str) -> Result<T> {
        let place = self.scope().file.find(&self.modules.declarations[self.within].tokens, name);
        Err(Error::new(format!("`{name}` {problem}")).at(place))
    }

    fn node(&self, source: &'m Expr, kind: Kind<'m>) -> Node<'m> {
        Node { kind, source, within: self.within }
    }

    fn local(&self, name: &str) -> Option<(Name, Vec<usize>)> {
        let Local { frame, slot, parameters } = self.locals.get(name)?.last()?;
        Some((Name::Local { depth: self.frames.len() - 1 - frame, slot: *slot }, parameters.clone()))
    }

    fn close_frame(&mut self) {
        for name in self.frames.pop().expect("a frame is open") {
            self.locals.get_mut(name).expect("it has been declared").pop();
        }
    }

    /// Puts a name into a slot of the innermost frame.
    fn declare(&mut self, slot: usize, name: &'m str, parameters: Vec<usize>) -> Result<()> {
        let name = canonical(name, parameters.len());
        let is_global = self.scope().entry(name)?.is_some_and(|entry| entry.since <= self.within);
        if name != "@" && (is_global || self.local(name).is_some()) {
            return self.refuse(name, "is already defined; rename it");
        }
        let frame = self.frames.len() - 1;
        self.frames[frame].push(name);
        self.locals.entry(name).or_default().push(Local { frame, slot, parameters });
        Ok(())
    }

    /// Compiles `body` with a frame of these names, each with its arity.
    fn in_frame(&mut self, names: &[(&'m str, usize)], body: &'m Expr) -> Result<Node<'m>> {
        self.frames.push(Vec::new());
        for (slot, (name, arity)) in names.iter().enumerate() {
            self.declare(slot, name, vec![0; *arity])?;
        }
        let body = self.expression(body);
        self.close_frame();
        body
    }

    pub fn operator(&mut self, parameters: &'m [Param], body: &'m Expr) -> Result<Node<'m>> {
        let names = Vec::from_iter(parameters.iter().map(|parameter| (parameter.name.as_str(), parameter.arity)));
        if names.is_empty() { self.expression(body) } else { self.in_frame(&names, body) }
    }

    fn each(&mut self, expressions: &'m [Expr]) -> Result<Vec<Node<'m>>> {
        expressions.iter().map(|expression| self.expression(expression)).collect()
    }

    pub fn expression(&mut self, source: &'m Expr) -> Result<Node<'m>> {
        let kind = match source {
            Expr::Num(number) => Kind::Literal(self.literal(Value::Int(*number))),
            Expr::Bool(value) => Kind::Literal(self.literal(Value::Bool(*value))),
            // Strings in another encoding could be equal after decoding, although they differ.
            Expr::Str(text) if text.contains(char::REPLACEMENT_CHARACTER) => unsupported("a string that is not UTF-8"),
            Expr::Str(text) => Kind::Literal(self.literal(Value::string(text))),
            Expr::At | Expr::Ident(_) => self.call(&name_of(source), &[])?,
            Expr::Apply(operator, arguments) => self.call(&name_of(operator), &Vec::from_iter(arguments))?,
            Expr::Qualified { args, .. } => self.call(&name_of(source), &Vec::from_iter(args))?,
            Expr::Unary(operator, operand) => self.call(operator.symbol(), &[operand])?,
            Expr::Binary(operator, left, right) => self.infix(source, *operator, left, right)?,
            Expr::Prime(inner) => Kind::Prime(Box::new(self.expression(inner)?)),
            Expr::FnApply(function, arguments) => {
                let mut keys = self.each(arguments)?;
                let key = if keys.len() == 1 { keys.remove(0) } else { self.node(source, Kind::Tuple(keys)) };
                Kind::Apply(Box::new([self.expression(function)?, key]))
            }
            Expr::Field(record, name) => Kind::Apply(Box::new([self.expression(record)?, self.field(source, name)])),
            Expr::Tuple(items) => Kind::Tuple(self.each(items)?),
            Expr::SetEnum(elements) => Kind::Set(self.each(elements)?),
            Expr::Record(fields) => self.record(fields, Kind::Record)?,
            Expr::RecordSet(fields) => self.record(fields, Kind::Records)?,
            Expr::FnSet { domain, range } => {
                Kind::Functions(Box::new([self.expression(domain)?, self.expression(range)?]))
            }
            Expr::Except { base, updates } => self.except(base, updates)?,
            Expr::SetFilter { bound, pred } => self.bind(Binder::Filter, std::slice::from_ref(bound), pred)?,
            Expr::Choose { bound, body } => self.bind(Binder::Choose, std::slice::from_ref(bound), body)?,
            Expr::SetMap { expr, bounds } => self.bind(Binder::Map, bounds, expr)?,
            Expr::FnDef { bounds, body } => self.bind(Binder::Function, bounds, body)?,
            Expr::Quant { kind: QuantKind::Forall, bounds, body } => self.bind(Binder::Forall, bounds, body)?,
            Expr::Quant { kind: QuantKind::Exists, bounds, body } => self.bind(Binder::Exists, bounds, body)?,
            Expr::Let { defs, instances, body } if instances.is_empty() => self.definitions(defs, body)?,
            Expr::If { .. } | Expr::Case { .. } => self.case(source)?,
            Expr::ActionBox { action, subscript } => {
                Kind::Standard("\\/", vec![self.expression(action)?, self.unchanged(source, subscript)?])
            }
            Expr::ActionAngle { action, subscript } => {
                let changes = Kind::Standard("~", vec![self.unchanged(source, subscript)?]);
                Kind::Standard("/\\", vec![self.expression(action)?, self.node(source, changes)])
            }
            Expr::Lambda { .. } => return self.refuse("LAMBDA", "must be the argument for an operator parameter"),
            Expr::Let { .. } => unsupported("INSTANCE in a LET"),
            Expr::Decimal(_) => unsupported("a real number"),
            Expr::Quant { .. } | Expr::Fairness { .. } => unsupported("a temporal formula"),
        };
        Ok(self.node(source, kind))
    }

    fn field(&mut self, source: &'m Expr, name: &str) -> Node<'m> {
        let name = self.literal(Value::string(name));
        self.node(source, Kind::Literal(name))
    }

    fn unchanged(&mut self, source: &'m Expr, subscript: &'m Expr) -> Result<Node<'m>> {
        self.call("UNCHANGED", &[subscript]).map(|kind| self.node(source, kind))
    }

    fn infix(&mut self, source: &'m Expr, operator: Op, left: &'m Expr, right: &'m Expr) -> Result<Kind<'m>> {
        if CHAINED.contains(&operator.symbol()) && matches!(self.callee(operator.symbol(), 2)?.0, Kind::Standard(..)) {
            let (mut operands, mut open) = (Vec::new(), vec![source]);
            while let Some(next) = open.pop() {
                match next {
                    Expr::Binary(inner, left, right) if *inner == operator => open.extend([&**right, left]),
                    operand => operands.push(self.expression(operand)?),
                }
            }
            return Ok(Kind::Standard(operator.symbol(), operands));
        }
        if Some(operator) == self.scope().file.parsed.further_factor()
            && let Kind::Standard("\\X", mut factors) = self.expression(left)?.kind
        {
            factors.push(self.expression(right)?);
            return Ok(Kind::Standard("\\X", factors));
        }
        // TLA+ reserves this symbol without defining it, but specifications for earlier releases may rely on it.
        if operator == Op::Supseteq && self.callee(operator.symbol(), 2).is_err() {
            return self.call("\\subseteq", &[right, left]);
        }
        self.call(operator.symbol(), &[left, right])
    }

    /// Returns a call of `name` that lacks its arguments, and the arity of each parameter.
    fn callee(&mut self, name: &str, arguments: usize) -> Result<(Kind<'m>, Vec<usize>)> {
        let key = canonical(name, arguments);
        let (kind, parameters) = match (self.local(key), self.scope().entry(key)) {
            (Some((local, parameters)), _) => (Kind::Call(local, Vec::new()), parameters),
            (_, Err(error)) => return Ok((Kind::Unsupported(error), Vec::new())),
            (_, Ok(Some(entry))) => match entry.target {
                _ if entry.since > self.within => {
                    return self.refuse(name, "is used before its definition; move that, or declare it RECURSIVE");
                }
                Target::Declared(index) => {
                    (Kind::Call(Name::Global(index), Vec::new()), self.modules.declarations[index].parameters())
                }
                Target::Standard((name, []))
                    if self.constants.contains_key(name) && self.modules.get(name).is_none() =>
                {
                    (Kind::Literal(self.literal(self.constants[name].clone())), Vec::new())
                }
                Target::Standard((name, parameters)) => (Kind::Standard(name, Vec::new()), parameters.to_vec()),
                Target::Instance(_) => return self.refuse(name, "is an instance, and must be followed by `!`"),
            },
            _ if name.match_indices('!').any(|(end, _)| matches!(self.scope().resolve(&name[..end]), Ok(Some(_)))) => {
                return Ok((unsupported(&format!("the subexpression `{name}`")), Vec::new()));
            }
            _ => {
                let advice = crate::standard::module_of(key).map(|module| format!("; add {module} to EXTENDS"));
                return self.refuse(name, &format!("is not defined{}", advice.unwrap_or_default()));
            }
        };
        if parameters.len() != arguments {
            let plural = if parameters.len() == 1 { "" } else { "s" };
            return self.refuse(name, &format!("takes {} argument{plural}, not {arguments}", parameters.len()));
        }
        Ok((kind, parameters))
    }

    fn call(&mut self, name: &str, arguments: &[&'m Expr]) -> Result<Kind<'m>> {
        let (mut kind, parameters) = self.callee(name, arguments.len())?;
        if let Kind::Call(_, nodes) | Kind::Standard(_, nodes) = &mut kind {
            for (argument, arity) in arguments.iter().zip(parameters) {
                nodes.push(match argument {
                    _ if arity == 0 => self.expression(argument)?,
                    Expr::Lambda { params, body } if params.len() == arity => self.operator(params, body)?,
                    Expr::Ident(_) => self.forwarding(argument, arity)?,
                    Expr::Qualified { args, .. } if args.is_empty() => self.forwarding(argument, arity)?,
                    _ => return self.refuse(name, &format!("needs an operator of arity {arity}, not {argument}")),
                });
            }
        }
        Ok(kind)
    }

    /// Compiles an operator that is passed by name as `LAMBDA x, y : operator(x, y)`.
    fn forwarding(&mut self, operator: &'m Expr, arity: usize) -> Result<Node<'m>> {
        self.frames.push(Vec::new());
        let (mut kind, parameters) = self.callee(&name_of(operator), arity)?;
        self.close_frame();
        if parameters.iter().any(|arity| *arity > 0) {
            return self.refuse(&name_of(operator), "takes an operator, so it cannot be an argument");
        }
        if let Kind::Call(_, nodes) | Kind::Standard(_, nodes) = &mut kind {
            let parameter = |slot| self.node(operator, Kind::Call(Name::Local { depth: 0, slot }, Vec::new()));
            nodes.extend((0..arity).map(parameter));
        }
        Ok(self.node(operator, kind))
    }

    fn bind(&mut self, binder: Binder, groups: &'m [tla_syntax::Bound], body: &'m Expr) -> Result<Kind<'m>> {
        let (mut bounds, mut names) = (Vec::new(), Vec::new());
        for group in groups {
            let Some(set) = &group.domain else {
                let advice = "bound it, or give the definition a value as if it were a constant";
                return Ok(Kind::Unsupported(Error::new(format!("`{group}` ranges over no set: {advice}"))));
            };
            let tuple = group.destructure.then_some(group.names.len());
            for _ in 0..if group.destructure { 1 } else { group.names.len() } {
                bounds.push(Bound { set: self.expression(set)?, tuple });
            }
            names.extend(group.names.iter().map(|name| (name.as_str(), 0)));
        }
        Ok(Kind::Bind(binder, bounds, Box::new(self.in_frame(&names, body)?)))
    }

    fn recursive(&mut self) -> Rc<Recursive<'m>> {
        let unit = &self.scope().file.parsed.tokens[self.modules.declarations[self.within].tokens.clone()];
        let find = || Rc::new(Recursive { declared: units::recursive_names(unit), functions: units::functions(unit) });
        self.recursive.entry(self.within).or_insert_with(find).clone()
    }

    fn definitions(&mut self, definitions: &'m [Def], body: &'m Expr) -> Result<Kind<'m>> {
        let recursive = self.recursive();
        let parameters = |def: &Def| def.params.iter().map(|parameter| parameter.arity).collect();
        let is_recursive = |def: &Def| recursive.declared.contains(def.name.as_str());
        self.frames.push(Vec::new());
        for (slot, def) in definitions.iter().enumerate().filter(|(_, def)| is_recursive(def)) {
            self.declare(slot, &def.name, parameters(def))?;
        }
        let mut nodes = Vec::new();
        for (slot, def) in definitions.iter().enumerate() {
            let is_function = recursive.functions.contains(def.name.as_str());
            if is_function && !is_recursive(def) {
                self.declare(slot, &def.name, parameters(def))?;
            }
            nodes.push(self.operator(&def.params, &def.body)?);
            if !is_function && !is_recursive(def) {
                self.declare(slot, &def.name, parameters(def))?;
            }
        }
        let body = Box::new(self.expression(body)?);
        self.close_frame();
        Ok(Kind::Let(nodes, body))
    }

    /// Compiles an `IF` or a `CASE`, together with those that follow its `ELSE` or `OTHER`.
    fn case(&mut self, source: &'m Expr) -> Result<Kind<'m>> {
        let mut nodes = Vec::new();
        let mut rest = Some(source);
        while let Some(next) = rest {
            let (arms, other) = match next {
                Expr::If { cond, then, otherwise } => (vec![[&**cond, then]], Some(&**otherwise)),
                Expr::Case { arms, other } => {
                    (arms.iter().map(|(guard, result)| [guard, result]).collect(), other.as_deref())
                }
                last => (vec![[&Expr::Bool(true), last]], None),
            };
            for [guard, result] in arms {
                nodes.push([self.expression(guard)?, self.expression(result)?]);
            }
            rest = other;
        }
        Ok(Kind::Case(nodes))
    }

    fn record(&mut self, fields: &'m [(String, Expr)], kind: fn(usize, Vec<Node<'m>>) -> Kind<'m>) -> Result<Kind<'m>> {
        let mut sorted = BTreeMap::new();
        for (name, value) in fields {
            if sorted.insert(name.as_str(), value).is_some() {
                return self.refuse(name, "occurs twice in a record");
            }
        }
        let names = self.literal(Value::Seq(sorted.keys().copied().map(Value::string).collect()));
        let nodes = sorted.into_values().map(|value| self.expression(value)).collect::<Result<_>>()?;
        Ok(kind(names, nodes))
    }

    fn except(&mut self, base: &'m Expr, updates: &'m [(Vec<ExceptPath>, Expr)]) -> Result<Kind<'m>> {
        let mut nodes = Vec::new();
        for (path, value) in updates {
            let keys = path.iter().map(|key| match key {
                ExceptPath::Index(index) => self.expression(index),
                ExceptPath::Field(name) => Ok(self.field(base, name)),
            });
            nodes.push((keys.collect::<Result<_>>()?, self.in_frame(&[("@", 0)], value)?));
        }
        Ok(Kind::Except(Box::new(self.expression(base)?), nodes))
    }
}

fn name_of(operator: &Expr) -> String {
    match operator {
        Expr::Qualified { instance, name, .. } => format!("{instance}!{name}"),
        other => other.to_string(),
    }
}
