//! The macro that declares an algorithm's systems.

/// Declares systems, and `Systems::all`, which returns them in order. Each system's doc comment is its description.
///
/// `name: kind(arguments…).more();` expands to [`Case::kind(name, arguments…).more()`](crate::Case). Each system is a
/// separate function, so that a mutant compiles only the system that catches it.
#[macro_export]
macro_rules! systems {
    ($(
        $(#[doc = $about:literal])+
        $name:ident: $kind:ident($($argument:expr),* $(,)?)$(.$more:ident($($extra:expr),*))*;
    )*) => {
        /// The systems.
        pub struct Systems;

        impl Systems {
            $(
                $(#[doc = $about])+
                pub fn $name() -> $crate::Case {
                    let about = concat!($($about),+).trim_ascii();
                    $crate::Case::$kind(stringify!($name), $($argument),*)$(.$more($($extra),*))*.about(about)
                }
            )*

            /// Returns all systems, in declaration order.
            pub fn all() -> Vec<$crate::Case> {
                vec![$(Self::$name()),*]
            }
        }
    };
}
