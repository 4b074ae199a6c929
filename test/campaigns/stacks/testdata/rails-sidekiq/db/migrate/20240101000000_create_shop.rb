class CreateShop < ActiveRecord::Migration[6.1]
  def change
    create_table :products do |t|
      t.integer :stock, null: false
      t.timestamps
    end

    create_table :customers do |t|
      t.integer :points, null: false, default: 0
      t.timestamps
    end

    create_table :orders do |t|
      t.references :product, null: false, foreign_key: true
      t.references :customer, null: false, foreign_key: true
      t.boolean :awarded, null: false, default: false
      t.timestamps
    end
  end
end
