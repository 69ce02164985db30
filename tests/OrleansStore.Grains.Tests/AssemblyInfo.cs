// These tests mostly wait for elections and timers, so two collections run at a time. Each has several silos: more would starve each other.
[assembly: CollectionBehavior(MaxParallelThreads = 2)]
