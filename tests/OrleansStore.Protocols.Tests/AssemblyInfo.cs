// The stores of all classes have one name, and so share the metrics that some tests count.
[assembly: CollectionBehavior(DisableTestParallelization = true)]
