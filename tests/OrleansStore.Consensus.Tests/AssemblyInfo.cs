[assembly: Trait("Category", "Quick")]
[assembly: Trait("Category", "Virtual")]
