[assembly: AssemblyTrait("Category", "Quick")]
