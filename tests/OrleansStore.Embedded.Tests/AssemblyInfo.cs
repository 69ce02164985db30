[assembly: Trait("Category", "Virtual")]
